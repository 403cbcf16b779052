package dev.lockstep.cli.lab;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Simulated replicas log like real ones, and each fault of a run would give lines of warnings. */
@NullMarked
final class ReplicaLogs {
  private ReplicaLogs() {}

  /** Turns them off, unless {@code LOCKSTEP_LOG} asks for a level. */
  static void silence() {
    if (System.getenv("LOCKSTEP_LOG") == null
        && LoggerFactory.getLogger("dev.lockstep.replica") instanceof Logger replicas) {
      replicas.setLevel(Level.OFF);
    }
  }
}
