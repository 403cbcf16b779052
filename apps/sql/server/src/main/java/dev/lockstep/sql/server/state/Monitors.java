package dev.lockstep.sql.server.state;

import java.util.function.BooleanSupplier;

/** Waits that an interrupt must not end, since what follows would be wrong. */
public final class Monitors {
  private Monitors() {}

  /** Waits on a monitor, which the caller has, until something holds. An interrupt is kept. */
  public static void await(Object monitor, BooleanSupplier holds) {
    boolean interrupted = false;
    while (!holds.getAsBoolean()) {
      try {
        monitor.wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
