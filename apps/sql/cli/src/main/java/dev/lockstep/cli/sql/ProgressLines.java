package dev.lockstep.cli.sql;

import java.io.PrintWriter;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Prints the state of long work every five seconds, also while one statement takes long. */
@NullMarked
final class ProgressLines {
  private static final long PERIOD_MILLIS = 5_000;

  private final Timer timer = new Timer("progress", true);

  ProgressLines(PrintWriter err, Supplier<String> state) {
    TimerTask print =
        new TimerTask() {
          @Override
          public void run() {
            err.println(state.get());
            err.flush();
          }
        };
    timer.schedule(print, PERIOD_MILLIS, PERIOD_MILLIS);
  }

  void stop() {
    timer.cancel();
  }
}
