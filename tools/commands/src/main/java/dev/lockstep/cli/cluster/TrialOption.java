package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.replica.HistoryReplay;
import dev.lockstep.storage.DivergedData;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The picocli mixin of the commands that try service code before it runs. */
@NullMarked
public final class TrialOption {
  @Option(
      names = "--no-replay",
      description =
          "Do not try the service's code on a copy of the history first. Each replica still checks its digests when it starts.")
  private boolean skips;

  /** Made by picocli. */
  TrialOption() {}

  /**
   * Throws {@link CommandFailure} if one of these replicas would not start with its chosen service.
   * A replica that is down loses nothing by finding that out itself, so for it only changed code is
   * tried.
   */
  void require(
      List<LocalReplica> replicas, Function<LocalReplica, ChosenService> choice, PrintWriter out)
      throws IOException, InterruptedException {
    if (skips) {
      return;
    }
    List<LocalReplica> tried = new ArrayList<>();
    List<LocalReplica> unchanged = new ArrayList<>();
    for (LocalReplica replica : replicas) {
      if (replica.data().filter(data -> !DivergedData.isMarked(data)).isPresent()) {
        if (changes(replica, choice.apply(replica), out)) {
          tried.add(replica);
        } else if (choice.apply(replica).isOwn()
            && (replica.process().isPresent() || replica.isInUse())) {
          unchanged.add(replica);
        }
      }
    }
    for (LocalReplica replica : CodeTrial.representatives(tried.isEmpty() ? unchanged : tried)) {
      // A migration that is deployed already is a matter for its switch.
      run(
          replica.folder(),
          replica.folder(),
          choice.apply(replica),
          tried.isEmpty() ? 1 : Integer.MAX_VALUE,
          out);
    }
  }

  /** The same for the migration that the local replicas' code makes up to this version. */
  public void requireMigration(List<LocalReplica> replicas, int version, PrintWriter out)
      throws IOException, InterruptedException {
    List<LocalReplica> sound = new ArrayList<>();
    for (LocalReplica replica : skips ? List.<LocalReplica>of() : replicas) {
      if (replica.isInUse() && !replica.divergence().isFound()) {
        sound.add(replica);
      }
    }
    List<LocalReplica> tried = CodeTrial.representatives(sound);
    if (tried.isEmpty()) {
      return;
    }
    LocalReplica newest = tried.get(tried.size() - 1);
    Optional<ChosenService> running =
        newest
            .service()
            .map(named -> new ChosenService(named, false, true))
            .filter(ChosenService::isOwn);
    if (running.isPresent()) {
      run(newest.folder(), newest.folder(), running.get(), version, out);
      out.println("The migration to version " + version + " succeeds on that state.");
      out.flush();
    }
  }

  boolean skips() {
    return skips;
  }

  /** The same for replicas on other machines, of which one has made this backup. */
  void requireOnBackup(Path backup, ChosenService chosen, PrintWriter out)
      throws IOException, InterruptedException {
    if (!skips) {
      run(backup, Path.of(System.getProperty("java.io.tmpdir")), chosen, Integer.MAX_VALUE, out);
    }
  }

  private static void run(
      Path source, Path work, ChosenService chosen, int version, PrintWriter out)
      throws IOException, InterruptedException {
    HistoryReplay history = HistoryReplay.of(source).migratingUpTo(version);
    HistoryReplay.Result result;
    try {
      result = CodeTrial.run(history, chosen, CodeTrial.recorded(history, chosen), work, out);
    } catch (IOException e) {
      throw new CommandFailure(
          "nothing was changed, because the new code cannot be tried (--no-replay skips that): "
              + e.getMessage());
    }
    if (result.refusal().isPresent()) {
      throw new CommandFailure("nothing was changed: " + result.refusal().get());
    }
    out.println(
        result.warning().map(text -> "WARNING: " + text + ".").orElse(CodeTrial.describe(result)));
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
