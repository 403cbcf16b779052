package dev.lockstep.report;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Prints the state of long work, at most one line in each period. Not thread-safe. */
@NullMarked
public final class ProgressLines {
  private static final Duration USUAL_PERIOD = Duration.ofSeconds(5);

  private final PrintWriter out;
  private final long periodNanos;
  private long printedAt = System.nanoTime();

  /** The first period starts now. */
  public ProgressLines(PrintWriter out, Duration period) {
    this.out = out;
    periodNanos = period.toNanos();
  }

  /** Takes the number of things done, and prints it every five seconds. */
  public static LongConsumer counting(PrintWriter out, String things) {
    ProgressLines lines = new ProgressLines(out, USUAL_PERIOD);
    return count -> lines.offer(() -> count + " " + things + " so far");
  }

  /** Prints every five seconds, also while one step takes long, until the timer is cancelled. */
  public static Timer inBackground(PrintWriter out, Supplier<String> state) {
    Timer timer = new Timer("progress", true);
    TimerTask print =
        new TimerTask() {
          @Override
          public void run() {
            out.println(state.get());
            out.flush();
          }
        };
    timer.schedule(print, USUAL_PERIOD.toMillis(), USUAL_PERIOD.toMillis());
    return timer;
  }

  /** Prints the state if a period has passed. */
  public void offer(Supplier<String> state) {
    if (System.nanoTime() - printedAt > periodNanos) {
      printedAt = System.nanoTime();
      out.println(state.get());
      out.flush();
    }
  }
}
