package dev.lockstep.cli.ledger;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Prints every 5 s how many entries are done. */
@NullMarked
final class Progress implements LongConsumer {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PrintWriter out;
  private long printedAt = System.nanoTime();

  Progress(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void accept(long entries) {
    if (System.nanoTime() - printedAt > PERIOD_NANOS) {
      printedAt = System.nanoTime();
      out.println(entries + " entries so far");
      out.flush();
    }
  }
}
