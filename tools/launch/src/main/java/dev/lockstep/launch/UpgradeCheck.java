package dev.lockstep.launch;

import dev.lockstep.network.wire.RulesQuery;
import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Refuses a change at which replicas of an older release would halt. */
@NullMarked
final class UpgradeCheck {
  private static final int REPORT_SECONDS = 3;
  private static final int ANSWER_SECONDS = 10;

  private UpgradeCheck() {}

  /** Throws {@link GroupException} to refuse. */
  static void run(GroupSession group, View base, ViewChange change) throws InterruptedException {
    if (change.rulesVersion() > base.rulesVersion()) {
      if (change.rulesVersion() == RulesVersion.SECOND) {
        require(
            group,
            base,
            RulesQuery.QUESTION,
            answer -> Arrays.equals(answer, RulesQuery.ANSWER.array()));
      } else if (change.rulesVersion() == RulesVersion.THIRD) {
        require(
            group, base, ServiceRange.QUESTION, answer -> ServiceRange.decode(answer).isPresent());
      } else {
        require(
            group,
            base,
            VersionsQuery.QUESTION,
            answer ->
                VersionsQuery.decode(answer)
                    .filter(each -> each.newestRules() >= change.rulesVersion())
                    .isPresent());
      }
    } else if (base.rulesVersion() == RulesVersion.FIRST
        && !change.isKnownToAllReleases()
        && ViewChange.of(base).isKnownToAllReleases()) {
      requireReports(group, base);
    }
  }

  private static void require(
      GroupSession group, View view, Bytes question, Predicate<byte[]> isKnown) {
    int seconds = Math.min(ANSWER_SECONDS, group.timeoutSeconds());
    Map<Integer, CompletableFuture<byte[]>> answers = new TreeMap<>();
    for (int id : GroupSession.ids(view.everybody().toList())) {
      answers.put(
          id, group.proxy().askOne(id, question.array()).orTimeout(seconds, TimeUnit.SECONDS));
    }
    answers
        .values()
        .removeIf(answer -> isKnown.test(answer.exceptionally(failure -> new byte[0]).join()));
    if (!answers.isEmpty()) {
      throw new GroupException(
          "nothing was changed: replicas "
              + answers.keySet()
              + " run an older release or do not answer. Upgrade and start them, or give --force:"
              + " a replica of an older release then stays out until it is upgraded");
    }
  }

  /** A member of release 1e4b0723 sends no reports. Members that are down are not asked. */
  private static void requireReports(GroupSession group, View view) throws InterruptedException {
    Set<Integer> members = new HashSet<>(GroupSession.ids(view.members()));
    members.retainAll(group.manager().answering(up -> up.containsAll(members), REPORT_SECONDS));
    List<Integer> unchecked =
        view.everybody().map(View.Member::replica).filter(id -> !members.contains(id)).toList();
    if (!unchecked.isEmpty()) {
      group.say(
          "Replicas %s were not checked. Those of an older release halt until they are upgraded.",
          unchecked);
    }
    Set<Integer> old = group.tuner().notReporting(members, REPORT_SECONDS);
    if (!old.isEmpty()) {
      throw new GroupException(
          "nothing was changed: replicas "
              + old
              + " run an older release, which would halt at this change, or are still catching"
              + " up. Upgrade them, try again later, or give --force");
    }
  }
}
