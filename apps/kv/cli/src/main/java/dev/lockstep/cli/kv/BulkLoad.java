package dev.lockstep.cli.kv;

import dev.lockstep.api.InvocationException;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.report.ProgressBar;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the records of a file to a service: many at a time, so that it is quick, but never more
 * than a fixed number, so that neither side is overrun. The calls go through one session, so the
 * service executes them in the order of the file.
 */
final class BulkLoad {
  private static final int IN_FLIGHT_MAX = 256;
  private static final int SHORT_IN_FLIGHT_MAX = 4000;
  private static final int BURSTS_IN_FLIGHT = 2;

  private BulkLoad() {}

  /** Where records go. */
  @FunctionalInterface
  interface Target<T> {
    /** The calls that write one record. */
    List<Supplier<CompletableFuture<?>>> calls(T record);
  }

  /**
   * What has been done.
   *
   * @param loaded calls that succeeded
   */
  record Result(long loaded, double seconds) {
    double perSecond() {
      return seconds > 0 ? loaded / seconds : 0;
    }
  }

  /** The first thing that went wrong. */
  private record Failure(long line, Throwable cause) {
    /** Replies may arrive in another order than the lines were sent. */
    static Failure first(Failure knownOrNull, Failure next) {
      return knownOrNull == null || next.line < knownOrNull.line ? next : knownOrNull;
    }
  }

  /**
   * Passes records on in bursts. At the pace of a parser, each few calls would wake the network's
   * thread and pay for an instance.
   */
  @NullMarked
  private static final class Bursts<T> implements RecordType.Sink<T> {
    private record Held<T>(long line, T record) {}

    private final RecordType.Sink<T> next;
    private final int size;
    private final List<Held<T>> held = new ArrayList<>();

    Bursts(RecordType.Sink<T> next, int size) {
      this.next = next;
      this.size = size;
    }

    @Override
    public boolean accept(long line, T record) throws InterruptedException {
      held.add(new Held<>(line, record));
      return held.size() < size || flush();
    }

    /** Returns whether to continue. If not, the remaining records are dropped. */
    boolean flush() throws InterruptedException {
      boolean goesOn = true;
      for (Held<T> each : held) {
        goesOn = goesOn && next.accept(each.line, each.record);
      }
      held.clear();
      return goesOn;
    }
  }

  /**
   * Loads a file, and stops at the first record that fails.
   *
   * @param bar where to draw a progress bar; null for none
   * @throws IOException if the file cannot be read
   * @throws CommandFailure if the service did not take a record
   */
  static <T> Result run(
      RecordFile file, RecordFile.Checked<T> checked, Target<T> target, PrintWriter bar)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    AtomicReference<Failure> failure = new AtomicReference<>();
    int inFlight = checked.areShort() ? SHORT_IN_FLIGHT_MAX : IN_FLIGHT_MAX;
    Semaphore room = new Semaphore(inFlight);
    AtomicLong loaded = new AtomicLong();
    AtomicLong records = new AtomicLong();
    ProgressBar progress = bar == null ? null : new ProgressBar(bar, checked.records());
    RecordType.Sink<T> writer =
        (line, record) -> {
          for (Supplier<CompletableFuture<?>> call : target.calls(record)) {
            room.acquire();
            call.get()
                .whenComplete((reply, problem) -> {
                  if (problem == null) {
                    loaded.incrementAndGet();
                  } else {
                    failure.accumulateAndGet(new Failure(line, problem), Failure::first);
                  }
                  room.release();
                });
          }
          records.incrementAndGet();
          if (progress != null) {
            progress.update(records.get(), loaded.get());
          }
          return failure.get() == null;
        };
    try {
      Bursts<T> bursts = new Bursts<>(writer, inFlight / BURSTS_IN_FLIGHT);
      file.read(checked, bursts);
      bursts.flush();
    } finally {
      // Also when the file is at fault: nothing stays under way.
      room.acquire(inFlight);
      if (progress != null) {
        progress.end(records.get(), loaded.get());
      }
    }
    if (failure.get() != null) {
      throw failed(file.name(), failure.get(), loaded.get());
    }
    return new Result(loaded.get(), (System.nanoTime() - begin) / 1e9);
  }

  private static CommandFailure failed(Path file, Failure failure, long loaded) {
    Throwable cause =
        failure.cause instanceof CompletionException ? failure.cause.getCause() : failure.cause;
    String known = cause instanceof InvocationException ? "" : " The record was not written.";
    CommandFailure described =
        new CommandFailure(
            file
                + ", line "
                + failure.line
                + ": "
                + cause.getMessage()
                + (cause.getMessage().endsWith(".") ? "" : ".")
                + known
                + " Loading stopped; "
                + loaded
                + " entries were written, perhaps some of later lines too.");
    described.initCause(cause);
    return described;
  }
}
