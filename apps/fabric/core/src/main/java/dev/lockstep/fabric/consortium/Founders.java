package dev.lockstep.fabric.consortium;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Organisations;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The values of {@code cluster.yaml} that execution may depend on, because they are part of its
 * digest and so the same on all machines.
 *
 * @param keys the public signing keys of the first members, by id
 * @param replaceable whether the group's view can be changed
 * @param hasOrganisations false for a service that a release before 0.7 has founded
 */
@NullMarked
public record Founders(
    Digest cluster, Map<Integer, Bytes> keys, boolean replaceable, boolean hasOrganisations) {
  /** A service that refuses every proposal. */
  public static final Founders NOBODY = new Founders(Digest.ZERO, Map.of(), false, false);

  public static Founders of(ClusterConfig cluster) {
    return new Founders(
        cluster.clusterDigest(),
        cluster.members().stream()
            .collect(Collectors.toMap(each -> each.id(), each -> each.signingKey().raw())),
        cluster.managers().needed() > 0,
        Organisations.areIn(cluster.view()));
  }
}
