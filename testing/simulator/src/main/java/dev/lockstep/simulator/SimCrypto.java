package dev.lockstep.simulator;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.View;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Signatures of the simulated world: a keyed 128-bit mix per identity (RULES 39). Not a hash that
 * anybody should trust; unforgeable only because an adversary gets nothing but its own {@link
 * Signer}s and has no code that inverts the mix. About a thousand times cheaper than real ones.
 */
public final class SimCrypto implements Verifier {
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;
  private static final byte[] REQUEST = {0x30};
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final long secret;
  private long signatures;
  private long verifications;

  public SimCrypto(long seed) {
    secret = mix(seed, 0x5EC2E7);
  }

  /** Mixes two numbers into one; the finalizer of SplitMix64. */
  public static long mix(long a, long b) {
    long z = (a ^ Long.rotateLeft(b * GOLDEN, 31)) + GOLDEN;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }

  /** Secret bytes for one purpose, which nobody else can guess. */
  public Digest secretDigest(long purpose) {
    long base = mix(secret, purpose);
    return new Digest(mix(base, 1), mix(base, 2), mix(base, 3), mix(base, 4));
  }

  private long replicaKey(int replica) {
    return mix(secret, ~(long) replica);
  }

  private long clientKey(ClientId client) {
    return mix(mix(secret, client.high()), client.low());
  }

  public Signer replicaSigner(int replica) {
    long key = replicaKey(replica);
    return statement -> padded(sign(key, statement));
  }

  public Signer clientSigner(ClientId client) {
    long key = clientKey(client);
    return statement -> sign(key, statement);
  }

  /** Two of these three must agree to a change of the group. */
  public static final View.Managers MANAGERS =
      new View.Managers(List.of(managerKey(0), managerKey(1), managerKey(2)), 2);

  /** The public key of a manager; only its number stands in it. */
  public static Bytes managerKey(int manager) {
    return new Bytes(new byte[] {(byte) manager});
  }

  public Signer managerSigner(int manager) {
    return statement -> sign(secretOf(managerKey(manager)), statement);
  }

  /** The claims with the signature of the authority that has this key, whichever they name. */
  public Endorsement endorse(Bytes authorityKey, ClientId client, Endorsement claims) {
    return claims.withProof(sign(secretOf(authorityKey), claims.statement(Digest.ZERO, client)));
  }

  @Override
  public boolean endorses(Bytes authorityKey, ClientId client, Endorsement endorsement) {
    return key(authorityKey, endorsement.statement(Digest.ZERO, client), endorsement.proof());
  }

  /** What a client gives to its own organisation. */
  public Bytes request(ClientId client) {
    return sign(clientKey(client), REQUEST);
  }

  @Override
  public boolean requested(ClientId client, Bytes proof) {
    return client(client, REQUEST, proof);
  }

  private long secretOf(Bytes publicKey) {
    return mix(mix(secret, 0x3A6A6E), publicKey.hashCode());
  }

  /** How many signatures were made so far. */
  public long signatures() {
    return signatures;
  }

  /** How many signatures were checked so far. */
  public long verifications() {
    return verifications;
  }

  @Override
  public boolean replica(int replica, byte[] statement, Bytes signature) {
    verifications++;
    signatures--;
    return padded(sign(replicaKey(replica), statement)).equals(signature);
  }

  /** A replica's signature has the real length, because that of a deferred ACCEPT goes on. */
  private static Bytes padded(Bytes signature) {
    return new Bytes(Arrays.copyOf(signature.array(), AcceptSignatures.BYTES));
  }

  @Override
  public boolean client(ClientId client, byte[] statement, Bytes signature) {
    return verify(clientKey(client), statement, signature);
  }

  @Override
  public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
    return verify(secretOf(publicKey), statement, signature);
  }

  private Bytes sign(long key, byte[] statement) {
    signatures++;
    long first = key;
    long second = mix(key, statement.length);
    int i = 0;
    for (; i + 8 <= statement.length; i += 8) {
      long word = (long) LONGS.get(statement, i);
      first = Long.rotateLeft((first ^ word) * GOLDEN, 29) + second;
      second = Long.rotateLeft((second ^ word) * 0xC2B2AE3D27D4EB4FL, 31) ^ first;
    }
    long rest = 0;
    for (; i < statement.length; i++) {
      rest = rest << 8 | (statement[i] & 0xff);
    }
    byte[] signature = new byte[16];
    LONGS.set(signature, 0, mix(first ^ rest, second));
    LONGS.set(signature, 8, mix(second ^ rest, first));
    return new Bytes(signature);
  }

  private boolean verify(long key, byte[] statement, Bytes signature) {
    verifications++;
    if (signature == null || signature.length() != 16) {
      return false;
    }
    signatures--;
    return sign(key, statement).equals(signature);
  }
}
