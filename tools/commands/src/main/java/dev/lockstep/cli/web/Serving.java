package dev.lockstep.cli.web;

import dev.lockstep.cli.Shutdown;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Runs a command that serves in the foreground. */
@NullMarked
public final class Serving {
  private static final long CLOSE_SECONDS = 5;

  /** Opens a server, calls {@link #await}, and closes the server. */
  @FunctionalInterface
  public interface Body {
    void serve(Serving serving) throws IOException, InterruptedException;
  }

  private final CountDownLatch stop = new CountDownLatch(1);
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  private Serving() {}

  /**
   * Returns the exit code 0 once the body has ended. A JVM that is ending waits some seconds for
   * that.
   */
  public static int run(Body body) throws IOException {
    Serving serving = new Serving();
    Thread hook = new Thread(serving::stop, "lockstep-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      body.serve(serving);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      serving.closed.complete(true);
      Shutdown.hasBegun(hook);
    }
    return 0;
  }

  /** Waits until the JVM begins to end, or the thread is interrupted. */
  public void await() throws InterruptedException {
    stop.await();
  }

  private void stop() {
    stop.countDown();
    closed.completeOnTimeout(false, CLOSE_SECONDS, TimeUnit.SECONDS).join();
  }
}
