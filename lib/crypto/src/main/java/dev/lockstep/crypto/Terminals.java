package dev.lockstep.crypto;

import java.io.Console;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a terminal from a file or a pipe. {@link System#console} alone does not: Java 22 to 24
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
    if (console == null || Runtime.version().feature() < 22) {
      return console;
    }
    try {
      return (boolean) Console.class.getMethod("isTerminal").invoke(console) ? console : null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Console.isTerminal exists since Java 22", e);
    }
  }
}
