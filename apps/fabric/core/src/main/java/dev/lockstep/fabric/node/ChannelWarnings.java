package dev.lockstep.fabric.node;

import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.PeerRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What is wrong with the first configuration of a channel, whoever the nodes are. */
@NullMarked
public final class ChannelWarnings {
  private ChannelWarnings() {}

  /** One sentence for each problem, given the group's limit for one request. */
  public static List<String> of(ChannelConfig config, int requestBytes) {
    List<String> warnings = new ArrayList<>();
    try {
      PeerRules.checkGenesis(config);
    } catch (RefusedException e) {
      warnings.add("channel " + config.channelId() + ": peers cannot join it: " + e.getMessage());
    }
    if (config.batch().absoluteMaxBytes() > requestBytes) {
      warnings.add(
          String.format(
              "channel %s: AbsoluteMaxBytes is %d, but envelopes above %d bytes will be refused;"
                  + " 'lockstep fabric init --envelope-bytes' sets limits.request-bytes of a new service",
              config.channelId(), config.batch().absoluteMaxBytes(), requestBytes));
    }
    return warnings;
  }
}
