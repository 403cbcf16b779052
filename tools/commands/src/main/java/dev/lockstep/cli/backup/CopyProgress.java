package dev.lockstep.cli.backup;

import dev.lockstep.storage.StateCopy;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Shows how far the pieces of a rolling checkpoint are copied. */
@NullMarked
final class CopyProgress implements StateCopy.Progress {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PrintWriter err;
  private long toldAt = System.nanoTime();

  CopyProgress(PrintWriter err) {
    this.err = err;
  }

  @Override
  public void onPieces(long done, long reused, long total) {
    if (done == total || System.nanoTime() - toldAt > PERIOD_NANOS) {
      toldAt = System.nanoTime();
      err.printf(
          "%,d of %,d MiB are there%s%s.%n",
          done,
          total,
          reused == 0 ? "" : ", %,d of them from the earlier backup".formatted(reused),
          done == total ? "; verifying them" : "");
      err.flush();
    }
  }
}
