package dev.lockstep.config;

import dev.lockstep.config.ClusterConfig.Member;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes behind {@link ClusterConfig#configurationDigest}. Logs and greetings hold the result.
 */
@NullMarked
final class ConfigurationDigest {
  private ConfigurationDigest() {}

  static Digest of(ClusterConfig cluster) {
    Limits limits = cluster.limits();
    Encoder out =
        new Encoder(512)
            .label("LOCKSTEP-CONFIGURATION")
            .digest(cluster.domains().now())
            .i32(cluster.faults())
            .i64(cluster.checkpointPeriod())
            .u8(cluster.tls() ? 1 : 0)
            .u8(limits.authentication().ordinal())
            .i32(limits.batchRequests())
            .i32(limits.batchBytes())
            .i32(limits.requestBytes())
            .i32(limits.sessionWindow())
            .i32(limits.clientInFlight())
            .i32(limits.sessionsPerClient())
            .i32(limits.sessions())
            .i32(limits.replyCacheBytes())
            .i64(limits.sessionTimeoutMicros())
            .i64(limits.openBoundMicros())
            .i64(limits.clockBoundMicros())
            .u8(cluster.isOpen() ? 0 : 1);
    authorities(cluster)
        .forEach(authority -> out.digest(Digest.hash(authority.getPublicKey().getEncoded())));
    out.i32(cluster.members().size());
    for (Member member : cluster.members()) {
      out.i32(member.id()).i32(member.weight()).bytes(member.signingKey().raw());
    }
    if (cluster.managers().needed() > 0) {
      out.i32(cluster.managers().needed());
      cluster.managers().keys().forEach(out::bytes);
    }
    if (cluster.legacyRules()) {
      out.label("LEGACY-RULES");
    }
    ServiceParameters.encode(cluster.parameters(), out);
    if (cluster.access() != null) {
      out.label("ACCESS").bytes(new Bytes(cluster.access().encode()));
    }
    long patience = limits.requestTimeoutMicros();
    return (patience == 0 ? out : out.i64(patience)).hash();
  }

  /** The bytes behind {@link ClusterConfig#clusterDigest}. */
  static Digest ofCluster(ClusterConfig cluster) {
    return new Encoder(64)
        .label("LOCKSTEP-CLUSTER")
        .raw(HexFormat.of().parseHex(cluster.id()))
        .u8(cluster.mode().ordinal())
        .i32(cluster.window())
        .hash();
  }

  /** The authorities that the digest covers. */
  static List<X509Certificate> authorities(ClusterConfig cluster) {
    if (cluster.limits().authentication() != View.RequestAuthentication.SIGNED) {
      return List.of();
    }
    return cluster.foundingAuthorities().isEmpty()
        ? cluster.clientAuthorities()
        : cluster.foundingAuthorities();
  }
}
