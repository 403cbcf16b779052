package dev.lockstep.launch;

import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The versions of the service that the members and learners of a group say they can execute. */
@NullMarked
public final class DeployedVersions {
  private static final int ANSWER_SECONDS = 10;

  private final View view;
  private final Map<Integer, Optional<ServiceRange>> ranges;

  /** Asks them all, and waits for their answers. */
  public DeployedVersions(GroupSession group) {
    view = group.manager().view();
    ranges = group.manager().deployedVersions(Math.min(ANSWER_SECONDS, group.timeoutSeconds()));
  }

  /** The newest version that any of them has, and at least the one in force. */
  public int newest() {
    return ranges.values().stream()
        .flatMap(Optional::stream)
        .mapToInt(ServiceRange::newest)
        .reduce(view.serviceVersion(), Math::max);
  }

  /**
   * Throws {@link GroupException} unless all of them have the code for the switch to a view.
   *
   * @param isForced whether a quorum is enough
   */
  void require(View next, boolean isForced) {
    int version = next.serviceVersion();
    boolean isNamed = GroupRule.NAMED_MIGRATION_CODE.holdsIn(next);
    List<Integer> ready = new ArrayList<>();
    List<String> lacking = new ArrayList<>();
    ranges.forEach(
        (id, range) -> {
          if (range
              .filter(
                  each ->
                      each.contains(version) && (!isNamed || each.newest() == next.codeVersion()))
              .isPresent()) {
            ready.add(id);
          } else {
            lacking.add(
                "replica " + id + range.map(each -> " has " + each).orElse(" does not answer"));
          }
        });
    boolean isQuorum = Quorum.isFormed(view, ready);
    if (!lacking.isEmpty() && !(isForced && isQuorum)) {
      throw new GroupException(
          "nothing was changed, because every replica needs version %d of the service%s: %s. Deploy it with 'lockstep roll' or through their supervisor%s"
              .formatted(
                  version,
                  isNamed ? ", in code that ends at version " + next.codeVersion() : "",
                  String.join(", ", lacking),
                  isQuorum
                      ? ", or give --force: those replicas then stop until they have it"
                      : ""));
    }
  }
}
