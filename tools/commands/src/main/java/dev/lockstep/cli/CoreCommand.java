package dev.lockstep.cli;

import org.jspecify.annotations.NullMarked;

/** The core commands that an application may refuse. */
@NullMarked
public enum CoreCommand {
  UP,
  DOWN,
  ROLL,
  REPLICA,
  /** {@code kv} and {@code map}. */
  CLIENT
}
