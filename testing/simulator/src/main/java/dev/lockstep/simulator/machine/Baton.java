package dev.lockstep.simulator.machine;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets a task block in virtual time. Events run on a carrier thread. When a task blocks, its thread
 * keeps the stack and another one goes on with the events. One thread runs at any time, and only
 * events pass the baton, so a run stays repeatable.
 */
@NullMarked
final class Baton {
  private static final ExecutorService CARRIERS =
      Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "simulation-carrier");
        thread.setDaemon(true);
        return thread;
      });

  /** One wait of a task. */
  static final class Wait {
    private final Semaphore resumed = new Semaphore(0);
  }

  private final Semaphore finished = new Semaphore(0);
  private @Nullable BooleanSupplier step;
  private @Nullable Wait successor;
  private @Nullable Throwable thrown;

  /** Repeats the step until it returns false, and throws what it throws. */
  void drive(BooleanSupplier each) {
    step = each;
    CARRIERS.execute(this::carry);
    finished.acquireUninterruptibly();
    step = null;
    Throwable failure = thrown;
    thrown = null;
    if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw (RuntimeException) failure;
    }
  }

  boolean isDriving() {
    return step != null;
  }

  private void carry() {
    try {
      // A task that has blocked may return here during a later drive, with another step.
      while (requireNonNull(step).getAsBoolean()) {
        Wait next = successor;
        if (next != null) {
          successor = null;
          next.resumed.release();
          return;
        }
      }
    } catch (RuntimeException | Error e) {
      thrown = e;
    }
    finished.release();
  }

  /** Within a step. Returns after another step has called {@link #resume}. */
  void block(Wait wait) {
    CARRIERS.execute(this::carry);
    wait.resumed.acquireUninterruptibly();
  }

  /** The task goes on once the present step has returned true. */
  void resume(Wait wait) {
    successor = wait;
  }
}
