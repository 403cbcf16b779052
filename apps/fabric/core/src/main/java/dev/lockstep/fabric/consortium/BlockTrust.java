package dev.lockstep.fabric.consortium;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Tells whether peers would accept a block that only faulty nodes have signed. */
@NullMarked
public final class BlockTrust {
  /** Covers every choice of the faulty nodes in a service of up to 18. */
  private static final int MOST_CHOICES = 10_000;

  private BlockTrust() {}

  /** Throws with the {@link #weakness}, if there is one. */
  public static void require(ChannelConfig config, List<ByteString> nodes) throws IOException {
    Optional<String> weakness = weakness(config, nodes);
    if (weakness.isPresent()) {
      throw new IOException(weakness.get());
    }
  }

  /** A sentence if as few of these nodes as may be faulty satisfy the policy BlockValidation. */
  public static Optional<String> weakness(ChannelConfig config, List<ByteString> nodes) {
    int faults = ClusterConfig.mostFaults(View.Mode.BYZANTINE, nodes.size());
    Set<ByteString> members = new LinkedHashSet<>(nodes);
    members.removeIf(node -> config.msps().memberOrNull(node) == null);
    if (Sets.combinations(members, Math.min(faults, members.size())).stream()
        .limit(MOST_CHOICES)
        .noneMatch(faulty -> areBelieved(config, faulty))) {
      return Optional.empty();
    }
    return Optional.of(
        "channel %s: its policy BlockValidation lets peers believe as few as %d node(s), so a faulty one could forge blocks; make it demand a quorum, as docs/applications/fabric.md shows"
            .formatted(config.channelId(), faults));
  }

  private static boolean areBelieved(ChannelConfig config, Set<ByteString> nodes) {
    List<Identity> signers = nodes.stream().map(config.msps()::memberOrNull).toList();
    return config.policies().refusalOrNull(ChannelConfig.BLOCK_VALIDATION, signers) == null;
  }
}
