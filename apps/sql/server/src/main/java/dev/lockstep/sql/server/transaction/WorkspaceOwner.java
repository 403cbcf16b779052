package dev.lockstep.sql.server.transaction;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Says for how long the transactions of a client's connection are kept. Safe for any number of
 * threads.
 */
@NullMarked
public final class WorkspaceOwner {
  /**
   * A transaction outlives its connection briefly, because this replica may not have executed its
   * commit yet.
   */
  private static final long CLOSED_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private volatile long expiryNanos;

  public void heard() {
    expiryNanos = System.nanoTime() + SILENT_NANOS;
  }

  public void closed() {
    expiryNanos = System.nanoTime() + CLOSED_NANOS;
  }

  long expiryNanos() {
    return expiryNanos;
  }
}
