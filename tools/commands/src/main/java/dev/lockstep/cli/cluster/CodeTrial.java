package dev.lockstep.cli.cluster;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.backup.FolderTrees;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.replica.HistoryReplay;
import dev.lockstep.report.ProgressLines;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs a {@link HistoryReplay} for a command, in a temporary folder. */
@NullMarked
public final class CodeTrial {
  /** With less free space, a replica on the same disk would refuse requests. */
  private static final long RESERVE_BYTES = 512L << 20;

  private CodeTrial() {}

  /**
   * The replica that replays most, and the one with the newest checkpoint, whose format may be
   * newer.
   */
  static List<LocalReplica> representatives(List<LocalReplica> replicas) throws IOException {
    TreeMap<Long, LocalReplica> byCheckpoint = new TreeMap<>();
    for (LocalReplica replica : replicas) {
      if (!replica.isRetired()
          && replica.data().isPresent()
          && !StateCopy.isUnused(replica.data().get())) {
        byCheckpoint.putIfAbsent(replica.checkpoint(), replica);
      }
    }
    return byCheckpoint.isEmpty()
        ? List.of()
        : Stream.of(byCheckpoint.firstEntry(), byCheckpoint.lastEntry())
            .map(Map.Entry::getValue)
            .distinct()
            .toList();
  }

  /** The recorded service, if it is another one than the chosen and its files are still there. */
  static Optional<ChosenService> recorded(HistoryReplay history, ChosenService chosen)
      throws IOException {
    return ServiceRecord.read(history.data())
        .filter(named -> !named.equals(chosen.named()))
        .map(named -> new ChosenService(named, false))
        .filter(CodeTrial::isLoadable);
  }

  private static boolean isLoadable(ChosenService service) {
    try {
      service.requireLoadable();
      return true;
    } catch (IOException gone) {
      return false;
    }
  }

  /** The copy is made below {@code work}. */
  static HistoryReplay.Result run(
      HistoryReplay history,
      ChosenService chosen,
      Optional<ChosenService> earlier,
      Path work,
      PrintWriter out)
      throws IOException, InterruptedException {
    GroupExtension extension = Applications.extension(history.cluster());
    KeptCode.in(history.data()).ifPresent(history::earlierReader);
    if (chosen.acceptsFindings()) {
      history.acceptFindings();
    }
    earlier.ifPresent(code -> history.earlierCode(host -> extension.wrap(host, code.create(host))));
    return inScratch(
        history,
        work,
        out,
        scratch -> history.run(host -> extension.wrap(host, chosen.create(host)), scratch));
  }

  /**
   * The hash of the state to which a history leads after an instance. The copy is made below {@code
   * work}.
   */
  public static Digest stateHash(
      HistoryReplay history, long instance, ChosenService chosen, Path work, PrintWriter out)
      throws IOException, InterruptedException {
    GroupExtension extension = Applications.extension(history.cluster());
    return inScratch(
        history,
        work,
        out,
        scratch ->
            history.stateHash(
                instance, host -> extension.wrap(host, chosen.create(host)), scratch));
  }

  private interface ScratchUse<T> {
    T in(Path scratch) throws IOException, InterruptedException;
  }

  private static <T> T inScratch(
      HistoryReplay history, Path work, PrintWriter out, ScratchUse<T> use)
      throws IOException, InterruptedException {
    long needed = FolderTrees.bytes(history.data()) + RESERVE_BYTES;
    long free = Files.getFileStore(work).getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "a replay needs %d MiB in %s, and %d MiB are free; 'lockstep replay --work' takes another folder"
              .formatted(needed >> 20, work, free >> 20));
    }
    ProgressLines lines = new ProgressLines(out, Duration.ofSeconds(5));
    history.reporting(instance -> lines.offer(() -> "replaying instance " + instance));
    history.reportingMigration(line -> lines.offer(() -> line));
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    Path scratch = Files.createTempDirectory(work, "lockstep-replay-");
    Cleanup cleanup = new Cleanup(() -> FolderTrees.delete(scratch));
    try (cleanup) {
      out.println("Replaying a copy of " + history.data() + " in " + scratch);
      out.flush();
      return use.in(scratch);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  /** Of a replay that found no difference. */
  static String describe(HistoryReplay.Result result) {
    if (result.last() == 0) {
      return "Nothing has been decided yet.";
    }
    return "Replayed from %s to instance %d: %d instances keep their effects%s."
        .formatted(
            result.checkpoint() == 0 ? "the start" : "the checkpoint at " + result.checkpoint(),
            result.last(),
            result.compared(),
            result.unchecked() == 0
                ? ""
                : ", and " + result.unchecked() + " have no digest and are NOT CHECKED");
  }
}
