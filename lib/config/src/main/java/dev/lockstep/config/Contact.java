package dev.lockstep.config;

import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.View;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * How a view names the keys and the ports of replicas. Those of the first members are in every
 * configuration, so views name none for them unless they move.
 */
public final class Contact {
  private static final int MOST = 256;
  private static final int MAX_PORT = 65_535;

  private Contact() {}

  /** What a view says of a replica that joins. */
  public static View.Member toView(ClusterConfig.Member member) {
    Encoder key = new Encoder(80).bytes(member.signingKey().raw()).digest(member.tlsPin());
    return new View.Member(
        member.id(), member.weight(), new Bytes(key.toByteArray()), address(member));
  }

  /** What a view says of where a replica is. */
  public static Bytes address(ClusterConfig.Member member) {
    return new Bytes(
        new Encoder(64)
            .i32(member.peerPort())
            .i32(member.clientPort())
            .bytes(new Bytes(member.host().getBytes(StandardCharsets.US_ASCII)))
            .toByteArray());
  }

  /**
   * The replica as the view has it. The view wins wherever it has a value, except for the TLS key:
   * a view cannot change that, so the configuration wins if it knows the replica.
   *
   * @param configuredOrNull what is known of it besides, for what the view does not say
   * @return empty if nobody says, or the view says nonsense
   */
  static Optional<ClusterConfig.Member> of(
      View.Member member, ClusterConfig.Member configuredOrNull) {
    if (configuredOrNull == null && member.key().length() == 0) {
      return Optional.empty();
    }
    try {
      ClusterConfig.Member known = member.key().length() == 0 ? configuredOrNull : withKeys(member);
      if (configuredOrNull != null && configuredOrNull.signingKey().equals(known.signingKey())) {
        known = configuredOrNull;
      }
      return Optional.of(member.address().length() == 0 ? known : moved(known, member.address()));
    } catch (DecodeException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * The same for a replica that the configuration knows, or the view in full.
   *
   * @throws IllegalArgumentException if nobody says where it is
   */
  public static ClusterConfig.Member of(View.Member member, ClusterConfig cluster) {
    ClusterConfig.Member configured =
        cluster.everybody().filter(each -> each.id() == member.replica()).findFirst().orElse(null);
    return of(member, configured)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the address of replica " + member.replica() + " is unknown"));
  }

  /**
   * The configuration, with the replicas and addresses of the view that it has missed.
   *
   * @throws IllegalArgumentException with one sentence if they collide with others in it
   */
  public static ClusterConfig addAll(View view, ClusterConfig configured) {
    ClusterConfig cluster = configured;
    for (View.Member member : view.everybody().toList()) {
      ClusterConfig.Member now = of(member, configured);
      cluster =
          cluster.everybody().anyMatch(each -> each.id() == now.id())
              ? cluster.withAddress(now.id(), now.host(), now.peerPort(), now.clientPort())
              : cluster.withJoined(now);
    }
    return cluster;
  }

  /**
   * The inverse of {@link #toView}.
   *
   * @throws IllegalArgumentException if the keys or the address are missing or malformed
   */
  public static ClusterConfig.Member decode(View.Member member) {
    checkAddress(member.address());
    return of(member, (ClusterConfig.Member) null)
        .orElseThrow(() -> new IllegalArgumentException("the replica's keys are malformed"));
  }

  private static ClusterConfig.Member withKeys(View.Member member) throws DecodeException {
    Decoder in = new Decoder(member.key().array(), CodecLimits.DEFAULTS);
    SigningPublicKey signing = new SigningPublicKey(in.bytes(MOST, "key"));
    Digest pin = in.digest();
    in.end();
    return new ClusterConfig.Member(
        member.replica(), "unknown", 0, 0, member.weight(), pin, signing);
  }

  private static ClusterConfig.Member moved(ClusterConfig.Member member, Bytes address)
      throws DecodeException {
    Address to = Address.decode(address);
    return member.at(to.host, to.peerPort, to.clientPort);
  }

  /** Refuses an address at which no replica can be reached, with one sentence. */
  static void checkAddress(Bytes address) {
    try {
      Address decoded = Address.decode(address);
      Hosts.parse(decoded.host);
      Rule.range("peer-port", decoded.peerPort, 1, MAX_PORT);
      Rule.range("client-port", decoded.clientPort, 1, MAX_PORT);
    } catch (DecodeException e) {
      throw new IllegalArgumentException("an address must be made by Contact.address", e);
    }
  }

  private record Address(int peerPort, int clientPort, String host) {
    static Address decode(Bytes address) throws DecodeException {
      Decoder in = new Decoder(address.array(), CodecLimits.DEFAULTS);
      int peerPort = in.i32();
      int clientPort = in.i32();
      String host = new String(in.bytes(MOST, "host").array(), StandardCharsets.US_ASCII);
      in.end();
      return new Address(peerPort, clientPort, host);
    }
  }
}
