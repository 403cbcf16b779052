package dev.lockstep.cli.lab;

import dev.lockstep.cli.view.PolicyCommand;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin for the size and the fault model of a group that is only planned. */
@NullMarked
final class GroupShape {
  static final int MAX_REPLICAS = 64;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas (default: one per site).")
  private @Nullable Integer replicas;

  @Option(
      names = "--faults",
      paramLabel = "F",
      description =
          "Number of replicas that may be faulty (default: as many as the replicas allow).")
  private @Nullable Integer faults;

  @Option(names = "--crash-only", description = "Replicas may crash but never lie.")
  private boolean crashOnly;

  @Option(
      names = "--replies",
      paramLabel = "RULE",
      description = PolicyCommand.REPLIES + " (default: quorum).")
  private Policy.Replies replies = Policy.Replies.QUORUM;

  View.Mode mode() {
    return crashOnly ? View.Mode.CRASH : View.Mode.BYZANTINE;
  }

  /**
   * A first view with equal weights and the default limits.
   *
   * @throws IllegalArgumentException with a sentence if there is no such group
   */
  View view(int sites, int window) {
    int size = replicas == null ? sites : replicas;
    if (size < 1 || size > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "a group has 1 to " + MAX_REPLICAS + " replicas, not " + size + "; give --replicas");
    }
    return View.genesis(
        mode(),
        window,
        Collections.nCopies(size, 1),
        faults == null ? (size - 1) / (crashOnly ? 2 : 3) : faults,
        LimitsBuilder.defaults().build().with(Policy.DEFAULT.withReplies(replies)));
  }

  /** The same first view with other weights. */
  static View weighted(View view, List<Integer> weights) {
    return View.genesis(view.mode(), view.window(), weights, view.faults(), view.limits());
  }

  /** The same first view in which these replicas are heavy. */
  static View withHeavy(View view, List<Integer> heavy) {
    return weighted(view, Weights.of(view.mode(), view.faults(), view.leaderOrder(), heavy));
  }
}
