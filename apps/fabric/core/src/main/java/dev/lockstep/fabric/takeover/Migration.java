package dev.lockstep.fabric.takeover;

import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.load.Gateway;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Where a channel's migration stands, by the steps in docs/applications/fabric-migration.md.
 *
 * @param done what is already so
 * @param next what to do; empty at the end
 * @param harms whether submissions fail, or peers will be cut off, until that is done
 */
@NullMarked
public record Migration(String done, String next, boolean harms) {
  /** Nothing of the channel is here. */
  public static final Migration NOT_COPIED =
      new Migration(
          "the service runs",
          "step 2: copy the chain with 'lockstep fabric takeover --copy-only'",
          false);

  /**
   * While the old service has the channel.
   *
   * @param isFrontend whether an endpoint leads to this service
   * @param sameAddresses whether the frontends will get the old orderers' addresses
   */
  public static Migration before(
      ChannelConfig config, Predicate<String> isFrontend, boolean sameAddresses) {
    List<String> all = config.endpoints();
    long old = sameAddresses ? all.size() : all.stream().filter(isFrontend.negate()).count();
    boolean findable = sameAddresses || old < all.size();
    if (config.isInMaintenance()) {
      return findable
          ? new Migration(
              "the old service is in maintenance mode",
              "step 5: each organisation runs 'lockstep fabric takeover'",
              false)
          : new Migration(
              "the old service is in maintenance mode, but peers know no frontend",
              "leave maintenance mode on the old service, and do step 3",
              true);
    }
    if (old < (config.kind() == ConsensusKind.BFT ? Gateway.quorum(all.size()) : 1)) {
      return new Migration(
          "only %d of the %d endpoints are old orderers, so every submission fails"
              .formatted(old, all.size()),
          "step 3: name all old orderers and only one frontend in Endpoints (or see --same-addresses)",
          true);
    }
    return findable
        ? new Migration(
            "the chain is copied, and peers can find the service",
            "step 4: check that every peer has the last configuration block, then enter maintenance mode on the old service",
            false)
        : new Migration(
            "the chain is copied",
            "step 3: add %s to Endpoints, and keep the old ones"
                .formatted(config.kind() == ConsensusKind.BFT ? "one frontend" : "the frontends"),
            false);
  }

  /**
   * Once this service has the channel.
   *
   * @param isSafe whether BlockValidation needs more than the nodes that may be faulty
   */
  public static Migration after(
      ChainCopy.Tip tip, Predicate<String> isFrontend, boolean sameAddresses, boolean isSafe) {
    ChannelConfig config = tip.config();
    List<String> old = config.endpoints().stream().filter(isFrontend.negate()).toList();
    if (!sameAddresses && !old.isEmpty()) {
      return new Migration(
          "the channel is taken over, but the endpoints " + old + " are no frontends",
          "step 6: stop the old service, then set Endpoints to the frontends",
          !config.isInMaintenance());
    }
    if (config.isInMaintenance()) {
      return new Migration(
          "the channel is taken over",
          sameAddresses
              ? "steps 6 and 7: stop the old service and give its addresses to the frontends. When the gateways have dialled them, leave maintenance mode"
              : "step 7: when 'peer channel getinfo' shows height %d on every peer, leave maintenance mode"
                  .formatted(tip.header().getNumber() + 1),
          false);
    }
    return new Migration(
        "this service orders the channel",
        isSafe ? "" : "step 8: make BlockValidation need a quorum, or change the type to BFT",
        false);
  }
}
