package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.replica.HistoryReplay;
import dev.lockstep.storage.DivergedData;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The picocli mixin of the commands that try changed service code before they deploy it. */
@NullMarked
final class TrialOption {
  @Option(
      names = "--no-replay",
      description =
          "Do not try changed service code on a copy of the history first. Each replica still checks its digests when it starts.")
  private boolean skips;

  /** Made by picocli. */
  TrialOption() {}

  /**
   * Throws {@link CommandFailure} if one of these replicas would not start with its chosen service.
   */
  void require(
      List<LocalReplica> replicas, Function<LocalReplica, ChosenService> choice, PrintWriter out)
      throws IOException, InterruptedException {
    if (skips) {
      return;
    }
    List<LocalReplica> changing = new ArrayList<>();
    for (LocalReplica replica : replicas) {
      if (replica.data().filter(data -> !DivergedData.isMarked(data)).isPresent()
          && changes(replica, choice.apply(replica), out)) {
        changing.add(replica);
      }
    }
    for (LocalReplica replica : CodeTrial.representatives(changing)) {
      HistoryReplay history = HistoryReplay.of(replica.folder());
      ChosenService chosen = choice.apply(replica);
      HistoryReplay.Result result;
      try {
        result =
            CodeTrial.run(
                history, chosen, CodeTrial.recorded(history, chosen), replica.folder(), out);
      } catch (IOException e) {
        throw new CommandFailure(
            "nothing was changed, because the new code cannot be tried (--no-replay skips that): "
                + e.getMessage());
      }
      if (result.refusal().isPresent()) {
        throw new CommandFailure("nothing was changed: " + result.refusal().get());
      }
      out.println(
          result
              .warning()
              .map(text -> "WARNING: " + text + ".")
              .orElse(CodeTrial.describe(result)));
    }
    out.flush();
  }

  private static boolean changes(LocalReplica replica, ChosenService chosen, PrintWriter out)
      throws IOException {
    HistoryReplay history = HistoryReplay.of(replica.folder());
    Optional<Boolean> same = chosen.hasMade(history);
    if (same.isPresent()) {
      return !same.get();
    } else if (ServiceRecord.read(history.data())
        .filter(named -> !named.equals(chosen.named()))
        .isPresent()) {
      return true;
    }
    if (!chosen.named().classpath().isEmpty() && !StateCopy.isUnused(history.data())) {
      out.printf(
          "replica %d: has no digests yet, so a change within its class path would go unnoticed%n",
          replica.id());
    }
    return false;
  }
}
