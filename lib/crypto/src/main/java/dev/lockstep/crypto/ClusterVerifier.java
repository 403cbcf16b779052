package dev.lockstep.crypto;

import dev.lockstep.crypto.SignatureProvider.Check;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.StatementTree;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.View;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Checks the signatures of a cluster's replicas and of its clients. Thread-safe. What it answers
 * follows from the bytes alone, never from what it has seen before.
 */
public final class ClusterVerifier implements Verifier {
  private static final int KNOWN_CLIENTS = 4096;
  private static final int RECENT = 4096;

  private final Digest cluster;
  private final Map<Integer, Check> replicas = new ConcurrentHashMap<>();
  private final Set<PublicKey> authorities = new CopyOnWriteArraySet<>();
  private final SignatureProvider provider;
  private final Map<ClientId, KnownClient> known;

  /** A signature comes with each request that it stands for, and is checked once. */
  private final AtomicReferenceArray<Right> recent = new AtomicReferenceArray<>(RECENT);

  /**
   * A client whose endorsement was checked: for these very bytes the check need not be repeated.
   */
  private record KnownClient(Bytes signer, Check check) {}

  /** A signature that was right. */
  private record Right(ClientId client, byte[] statement, Bytes signature) {}

  /**
   * @param cluster names the cluster in what is signed
   * @param replicas the members' keys by their ids
   * @param authorities the client authorities; none if the cluster is open to everybody
   */
  public ClusterVerifier(
      Digest cluster, Map<Integer, SigningPublicKey> replicas, List<X509Certificate> authorities) {
    this(cluster, replicas, authorities, SignatureProvider.best(), KNOWN_CLIENTS);
  }

  ClusterVerifier(
      Digest cluster,
      Map<Integer, SigningPublicKey> replicas,
      List<X509Certificate> authorities,
      SignatureProvider provider,
      int knownClients) {
    this.cluster = cluster;
    this.provider = provider;
    replicas.forEach(this::add);
    authorities.forEach(each -> this.authorities.add(each.getPublicKey()));

    known = new LeastRecentlyUsed(knownClients);
  }

  /** Another replica belongs to the group; an id has one key for ever. */
  public void add(int replica, SigningPublicKey key) {
    replicas.putIfAbsent(replica, provider.ed25519Check(key.toPublicKey()));
  }

  /** The clients of a view's organisations sign requests too, unless the cluster is open. */
  public void addAuthoritiesOf(View view) {
    if (!authorities.isEmpty()) {
      ClusterTrust.authoritiesOf(view).forEach(each -> authorities.add(each.key()));
    }
  }

  @Override
  public boolean endorses(Bytes authorityKey, ClientId client, Endorsement endorsement) {
    byte[] proof = endorsement.proof().array();
    int keyBytes = endorsement.name().isEmpty() ? ClientKey.BYTES : 0;
    if (proof.length != keyBytes + SignatureProvider.SIGNATURE_BYTES) {
      return false;
    }
    Optional<byte[]> statement =
        keyBytes == 0
            ? Optional.of(endorsement.statement(cluster, client))
            : ClientKey.decode(proof, 0)
                .filter(key -> key.id().equals(client))
                .map(key -> ClientAuthority.endorsement(cluster, key));
    Optional<ClientKey> authority = ClientKey.ofEncoded(authorityKey);
    return statement.isPresent()
        && authority.isPresent()
        && provider
            .p256Check(authority.get().toPublicKey())
            .verify(statement.get(), Arrays.copyOfRange(proof, keyBytes, proof.length));
  }

  @Override
  public boolean requested(ClientId client, Bytes proof) {
    return ClientRequest.proves(proof.array(), client, provider);
  }

  /** The key that was given for this id is not that of the replica which joined under it. */
  public void remove(int replica) {
    replicas.remove(replica);
  }

  @Override
  public boolean replica(int replica, byte[] statement, Bytes signature) {
    Check check = replicas.get(replica);
    return check != null && check.verify(statement, signature.array());
  }

  @Override
  public boolean member(int replica, Bytes keyInView, byte[] statement, Bytes signature) {
    if (keyInView.length() == 0) {
      return replica(replica, statement, signature);
    }
    try {
      Decoder in = new Decoder(keyInView.array(), CodecLimits.DEFAULTS);
      return key(in.bytes(keyInView.length(), "key"), statement, signature);
    } catch (DecodeException e) {
      return false;
    }
  }

  @Override
  public boolean client(ClientId client, byte[] statement, Bytes signature) {
    int length = ClientSignature.length(!authorities.isEmpty());
    byte[] signed = StatementTree.rootOrNull(statement, signature.array(), length);
    return signed != null
        && hasSigned(client, signed, new Bytes(Arrays.copyOf(signature.array(), length)));
  }

  private boolean hasSigned(ClientId client, byte[] statement, Bytes signature) {
    int place = Math.floorMod(Arrays.hashCode(statement), RECENT);
    Right right = recent.get(place);
    if (right != null
        && right.signature.equals(signature)
        && right.client.equals(client)
        && Arrays.equals(right.statement, statement)) {
      return true;
    }
    Check check = checkOrNull(client, signature);
    if (check == null || !check.verify(statement, ClientSignature.withoutSigner(signature))) {
      return false;
    }
    recent.set(place, new Right(client, statement.clone(), signature));
    return true;
  }

  @Override
  public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
    SigningPublicKey key = SigningPublicKey.ofOrNull(publicKey);
    return key != null
        && provider.ed25519Check(key.toPublicKey()).verify(statement, signature.array());
  }

  /**
   * For the key with which this client may sign, or null if it is not the one that the bytes name.
   */
  private Check checkOrNull(ClientId client, Bytes bytes) {
    Bytes signer = ClientSignature.signer(bytes);
    KnownClient last;
    synchronized (known) {
      last = known.get(client);
    }
    // With another endorsement, even of a known key, the verdict must not depend on what is known.
    if (last != null && last.signer.equals(signer)) {
      return last.check;
    }
    ClientSignature signature = ClientSignature.decode(bytes, !authorities.isEmpty()).orElse(null);
    if (signature == null || !signature.key().id().equals(client) || !isEndorsed(signature)) {
      return null;
    }
    KnownClient checked =
        new KnownClient(signer, provider.p256Check(signature.key().toPublicKey()));
    synchronized (known) {
      known.put(client, checked);
    }
    return checked.check;
  }

  private boolean isEndorsed(ClientSignature signature) {
    byte[] statement = ClientAuthority.endorsement(cluster, signature.key());
    byte[] endorsement = signature.endorsement().array();
    return authorities.isEmpty()
        || authorities.stream()
            .anyMatch(each -> provider.p256Check(each).verify(statement, endorsement));
  }

  /** How many clients are remembered. */
  int knownClients() {
    synchronized (known) {
      return known.size();
    }
  }

  /** The implementation in use. */
  public String describe() {
    return provider.describe();
  }

  private static final class LeastRecentlyUsed extends LinkedHashMap<ClientId, KnownClient> {
    private final int most;

    LeastRecentlyUsed(int most) {
      super(16, 0.75f, true);
      this.most = most;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<ClientId, KnownClient> eldest) {
      return size() > most;
    }
  }
}
