package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.Move;
import dev.lockstep.apps.shards.Mover;
import dev.lockstep.report.ProgressLines;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Prints the start and end of each plan, and its progress every 2 s. */
@NullMarked
final class MoveProgress implements Mover.Listener {
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final PrintWriter out;
  private long startedAt;
  private ProgressLines lines;
  private long sent;
  private int slices;

  MoveProgress(PrintWriter out) {
    this.out = out;
    lines = new ProgressLines(out, PERIOD);
  }

  static String size(long bytes) {
    if (bytes < 1 << 10) {
      return bytes + " B";
    }
    return bytes < 1 << 20
        ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
        : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
  }

  @Override
  public synchronized void onStep(Mover.Step step, Move move, long bytes) {
    long now = System.nanoTime();
    switch (step) {
      case PLAN -> {
        startedAt = now;
        lines = new ProgressLines(out, PERIOD);
        sent = 0;
        slices = 0;
        out.println("Moving " + move + (bytes == 0 ? "" : ": about " + size(bytes)) + ".");
      }
      case ADOPT -> {
        sent += bytes;
        slices++;
        lines.offer(() -> "  " + done(now) + ", now at " + move.range());
      }
      case RELEASE -> out.println("Moved " + done(now) + ".");
      default -> {}
    }
    out.flush();
  }

  private String done(long now) {
    return String.format(
        Locale.ROOT,
        "%d %s with %s in %.1f s",
        slices,
        slices == 1 ? "slice" : "slices",
        size(sent),
        (now - startedAt) / 1e9);
  }
}
