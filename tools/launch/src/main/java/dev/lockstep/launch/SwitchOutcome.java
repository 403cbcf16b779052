package dev.lockstep.launch;

import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Finds out whether the migration to the service's version in the current view has succeeded. */
@NullMarked
public final class SwitchOutcome {
  private static final int ANSWER_SECONDS = 2;
  private static final long PAUSE_MILLIS = 100;

  private SwitchOutcome() {}

  /**
   * Waits until a correct member has executed the switch.
   *
   * @throws GroupException if the migration has failed, or has not ended in time
   */
  public static void require(GroupSession group) throws InterruptedException {
    View view = group.manager().view();
    if (!GroupRule.UNDONE_MIGRATIONS.holdsIn(view) || !view.hasLaterService()) {
      return;
    }
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(group.timeoutSeconds());
    while (true) {
      List<VersionsQuery> answers = ask(group, view);
      for (VersionsQuery each : answers) {
        if (each.ofView() >= view.serviceVersion()
            && Collections.frequency(answers, each) > (view.byzantine() ? view.faults() : 0)) {
          if (each.isHeld()) {
            throw new GroupException(
                each.describeHold()
                    + ". The replicas' logs name the cause. Correct the migration or the data, deploy code whose version() is "
                    + (each.ofView() + 1L)
                    + ", and run 'lockstep view upgrade-service DIR' again");
          }
          return;
        }
      }
      if (System.nanoTime() - deadline > 0) {
        throw new GroupException(
            "the switch is decided, and its migration has not ended yet. See 'lockstep status'");
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static List<VersionsQuery> ask(GroupSession group, View view) {
    List<CompletableFuture<byte[]>> answers =
        GroupSession.ids(view.members()).stream()
            .map(id ->
                group
                    .proxy()
                    .askOne(id, VersionsQuery.QUESTION.array())
                    .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(failure -> new byte[0]))
            .toList();
    return answers.stream().flatMap(each -> VersionsQuery.decode(each.join()).stream()).toList();
  }
}
