package dev.lockstep.storage;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The log's own queue of tasks. Whenever it is woken, it lets the {@link LogWriter} work, confirms
 * what that has forced, and truncates.
 */
@NullMarked
final class LogThread {
  private interface Step {
    void run() throws IOException;
  }

  private final Environment environment;
  private final TaskQueue queue;
  private final LogMonitor monitor;
  private final LogWriter writer;
  private final LogForce force;
  private final LogTruncation truncation;
  private final Consumer<Throwable> onFailure;

  /** Calls of {@link #wake} that no finished round has served. It does not run before its start. */
  private final AtomicInteger wakes = new AtomicInteger(1);

  /** The writer is made with the means to wake this. */
  LogThread(
      Environment environment,
      LogMonitor monitor,
      Function<LogWriter.Alarm, LogWriter> writer,
      LogForce force,
      LogTruncation truncation,
      Consumer<Throwable> onFailure) {
    this.environment = environment;
    this.monitor = monitor;
    this.force = force;
    this.truncation = truncation;
    this.onFailure = onFailure;
    queue = environment.queue("log");
    this.writer = writer.apply(this::wakeIn);
  }

  void start() {
    queue.execute(this::round);
  }

  /** See {@link LogWriter#flush}. */
  long flush(List<LogMonitor.Item> items) {
    return writer.flush(items);
  }

  /** Any thread. */
  void wake() {
    if (wakes.getAndIncrement() == 0) {
      queue.execute(this::round);
    }
  }

  private void wakeIn(long nanos) {
    if (nanos <= 0) {
      wake();
    } else {
      queue.schedule(this::wake, nanos);
    }
  }

  private void round() {
    int served = wakes.get();
    attempt(writer::work);
    // A task of its own, which a simulated disk can put off for as long as its sync takes.
    queue.execute(() -> endRound(served));
  }

  private void endRound(int served) {
    attempt(this::confirmAndTruncate);
    if (wakes.addAndGet(-served) > 0) {
      queue.execute(this::round);
    }
  }

  private void confirmAndTruncate() throws IOException {
    force.confirm();
    if (truncation.runIfWanted()) {
      wake(); // it may have forced further records
    }
  }

  private void attempt(Step step) {
    try {
      if (monitor.failure() == null) {
        step.run();
      }
    } catch (IOException | RuntimeException | Error e) {
      onFailure.accept(e);
    }
  }

  /** Writes, forces and confirms all that was handed over, and ends. Waits for that. */
  void finish() throws InterruptedException {
    AtomicBoolean hasRun = new AtomicBoolean();
    queue.execute(() -> {
      attempt(writer::work);
      attempt(force::force);
      attempt(this::confirmAndTruncate);
      hasRun.set(true);
    });
    environment.await(queue.end(), Environment.FOREVER);
    if (!hasRun.get()) {
      onFailure.accept(new IOException("the log's thread has died"));
    }
  }
}
