package dev.lockstep.cli;

import java.io.Closeable;
import java.io.IOException;

/**
 * What must be done once at the end of a command, also when that is interrupted (Ctrl-C, SIGTERM).
 */
public final class Cleanup implements Closeable {
  private final Closeable work;
  private boolean done;

  public Cleanup(Closeable work) {
    this.work = work;
    Runtime.getRuntime().addShutdownHook(new Thread(this::atExit, "cleanup"));
  }

  private void atExit() {
    try {
      close();
    } catch (IOException e) {
      System.err.println("lockstep: " + e.getMessage());
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (!done) {
      done = true;
      work.close();
    }
  }
}
