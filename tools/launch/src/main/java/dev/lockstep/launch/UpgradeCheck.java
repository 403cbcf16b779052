package dev.lockstep.launch;

import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Refuses a change at which replicas of an older release would halt. */
@NullMarked
final class UpgradeCheck {

  private static final int ANSWER_SECONDS = 10;

  private UpgradeCheck() {}

  /** Throws {@link GroupException} to refuse. */
  static void run(GroupSession group, View base, ViewChange change) {
    if (!change.raisesRulesOf(base)) {
      return;
    }
    int seconds = Math.min(ANSWER_SECONDS, group.timeoutSeconds());
    Map<Integer, CompletableFuture<byte[]>> answers = new TreeMap<>();
    for (int id : GroupSession.ids(base.everybody().toList())) {
      answers.put(
          id,
          group
              .proxy()
              .askOne(id, VersionsQuery.QUESTION.array())
              .orTimeout(seconds, TimeUnit.SECONDS));
    }
    answers
        .values()
        .removeIf(answer ->
            VersionsQuery.decode(answer.exceptionally(failure -> new byte[0]).join())
                .filter(each -> change.isKnownUpTo(each.newestRules()))
                .isPresent());
    if (!answers.isEmpty()) {
      throw new GroupException(
          "nothing was changed: replicas "
              + answers.keySet()
              + " run an older release or do not answer. Upgrade and start them, or give --force:"
              + " a replica of an older release then stays out until it is upgraded");
    }
  }
}
