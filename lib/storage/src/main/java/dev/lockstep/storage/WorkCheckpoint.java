package dev.lockstep.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the last checkpoint that a replica took only to shorten its next start. Changed code
 * does not start from that one, which may leave no history on which to compare the code's effects.
 */
@NullMarked
public final class WorkCheckpoint {
  private static final String FILE = "work-checkpoint";

  private WorkCheckpoint() {}

  /** Notes its instance. If the note is lost, the checkpoint counts as any other. */
  public static void note(Path data, long instance) throws IOException {
    Files.writeString(data.resolve(FILE), Long.toString(instance));
  }

  /** The noted instance, or 0. */
  public static long in(Path data) throws IOException {
    Path file = data.resolve(FILE);
    String text =
        Files.isRegularFile(file) && Files.size(file) < 19
            ? Files.readString(file, StandardCharsets.ISO_8859_1)
            : "";
    return text.matches("[0-9]+") ? Long.parseLong(text) : 0;
  }

  /**
   * Drops it, if it is the newest and the replica can start without it.
   *
   * @param firstDecision the first one in the log
   */
  public static void drop(Path data, CheckpointStore store, long firstDecision) throws IOException {
    List<Long> instances = store.instances();
    if (instances.isEmpty() || instances.get(0) != in(data)) {
      return;
    }
    try (CheckpointReader before = instances.size() < 2 ? null : store.open(instances.get(1))) {
      long start = before != null && CheckpointStore.isWhole(before) ? instances.get(1) : 0;
      if (firstDecision > start + 1) {
        return;
      }
    }
    store.release(instances.get(0));
    Disk.SYSTEM.syncDirectory(data);
    Files.delete(data.resolve(FILE));
  }
}
