package dev.lockstep.crypto;

import java.io.Console;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a terminal from a file or a pipe. {@link System#console} alone does not: some providers
 * return a console even when the standard streams are redirected.
 */
@NullMarked
public final class Terminals {
  private Terminals() {}

  /** Whether standard input and output are both a terminal. */
  public static boolean isAttached() {
    return console() != null;
  }

  /** The console, or null if standard input or output is redirected. */
  @SuppressWarnings("SystemConsoleNull") // followed by isTerminal
  public static @Nullable Console console() {
    Console console = System.console();
    return console != null && console.isTerminal() ? console : null;
  }
}
