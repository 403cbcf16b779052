package dev.lockstep.launch;

import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The versions of the service that the members and learners of a group say they can execute. */
@NullMarked
public final class DeployedVersions {
  private static final int ANSWER_SECONDS = 10;

  private final View view;
  private final Map<Integer, Optional<ServiceRange>> ranges = new TreeMap<>();

  /** Asks them all, and waits for their answers. */
  public DeployedVersions(GroupSession group) {
    view = group.manager().view();
    Map<Integer, CompletableFuture<byte[]>> answers = new TreeMap<>();
    for (int id : GroupSession.ids(view.everybody().toList())) {
      answers.put(
          id,
          group
              .proxy()
              .askOne(id, ServiceRange.QUESTION.array())
              .orTimeout(Math.min(ANSWER_SECONDS, group.timeoutSeconds()), TimeUnit.SECONDS));
    }
    answers.forEach(
        (id, answer) ->
            ranges.put(
                id, ServiceRange.decode(answer.exceptionally(failure -> new byte[0]).join())));
  }

  /** The newest version that any of them has, and at least the one in force. */
  public int newest() {
    return ranges.values().stream()
        .flatMap(Optional::stream)
        .mapToInt(ServiceRange::newest)
        .reduce(view.serviceVersion(), Math::max);
  }

  /**
   * Throws {@link GroupException} unless all of them have the version.
   *
   * @param isForced whether a quorum is enough
   */
  void require(int version, boolean isForced) {
    List<Integer> ready = new ArrayList<>();
    List<String> lacking = new ArrayList<>();
    ranges.forEach(
        (id, range) -> {
          if (range.filter(each -> each.contains(version)).isPresent()) {
            ready.add(id);
          } else {
            lacking.add(
                "replica " + id + range.map(each -> " has " + each).orElse(" does not answer"));
          }
        });
    boolean isQuorum = Quorum.isFormed(view, ready);
    if (!lacking.isEmpty() && !(isForced && isQuorum)) {
      throw new GroupException(
          "nothing was changed, because every replica needs version %d of the service: %s. Deploy it with 'lockstep roll' or through their supervisor%s"
              .formatted(
                  version,
                  String.join(", ", lacking),
                  isQuorum
                      ? ", or give --force: those replicas then stop until they have it"
                      : ""));
    }
  }
}
