package dev.lockstep.apps.diversity.pool;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A value in a file is missing or wrong. The file's reader adds the name and the position. */
@NullMarked
public final class InvalidValue extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_SHOWN = 160;

  public InvalidValue(String message) {
    super(message);
  }

  /** Shortens untrusted text, and replaces the characters that a terminal would interpret. */
  public static String printable(@Nullable String text) {
    String all = String.valueOf(text);
    String shown = all.length() > MAX_SHOWN ? all.substring(0, MAX_SHOWN) + "..." : all;
    return shown.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }
}
