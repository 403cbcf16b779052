package dev.lockstep.cli.options;

import org.jspecify.annotations.NullMarked;

/** The exit codes that all commands share. */
@NullMarked
public final class ExitCodes {
  /** The command was understood but did not succeed. */
  public static final int FAILED = 1;

  /** The command cannot work with its input. */
  public static final int BAD_INPUT = 2;

  private ExitCodes() {}
}
