package dev.lockstep.cli.backup;

import dev.lockstep.report.ProgressLines;
import dev.lockstep.storage.StateCopy;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Shows how far the pieces of a rolling checkpoint are copied. */
@NullMarked
final class CopyProgress implements StateCopy.Progress {

  private final PrintWriter err;
  private final ProgressLines lines;

  CopyProgress(PrintWriter err) {
    this.err = err;
    lines = new ProgressLines(err, Duration.ofSeconds(5));
  }

  @Override
  public void onPieces(long done, long reused, long total) {
    Supplier<String> state =
        () ->
            "%,d of %,d MiB are there%s"
                .formatted(
                    done,
                    total,
                    reused == 0 ? "" : ", %,d of them from the earlier backup".formatted(reused));
    if (done < total) {
      lines.offer(state);
    } else {
      err.println(state.get() + "; verifying them");
      err.flush();
    }
  }
}
