package dev.lockstep.replica.runtime;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.state.CheckpointSchedule;
import java.security.SecureRandom;
import org.jspecify.annotations.NullMarked;

/** Translates a replica's files into the configuration of its protocol core. */
@NullMarked
public final class CoreConfig {
  /** A store on disk has cheap checkpoints, and a short log makes its restarts quick. */
  private static final long LOG_BYTES_ON_DISK = 128L << 20;

  private CoreConfig() {}

  public static ReplicaConfig of(
      ClusterConfig cluster, ReplicaSettings settings, boolean usesStore) {
    return new ReplicaConfig(
        settings.id(),
        cluster.domains(),
        cluster.view(),
        settings.timing(),
        settings.budgets(),
        randomDigest(),
        new ReplicaConfig.Checkpointing(
            cluster.checkpointPeriod(),
            CodecLimits.PIECE_BYTES,
            logBytes(cluster),
            // A store's checkpoints are cheap, and without a disk a long log has no place.
            !usesStore && settings.data().isPresent()));
  }

  public static Rules rules(ClusterConfig cluster) {
    return cluster.legacyRules() ? Rules.standard().withLegacyDelivery() : Rules.standard();
  }

  /** The same on all replicas, because it follows from the group's configuration. */
  private static long logBytes(ClusterConfig cluster) {
    if (cluster.legacyRules()) {
      return CheckpointSchedule.NO_BYTE_LIMIT;
    }
    return ReservedParameters.isStoreOnDisk(cluster.parameters())
        ? LOG_BYTES_ON_DISK
        : ReplicaConfig.Checkpointing.LOG_BYTES;
  }

  private static Digest randomDigest() {
    byte[] secret = new byte[Digest.BYTES];
    new SecureRandom().nextBytes(secret);
    return Digest.hash(secret);
  }
}
