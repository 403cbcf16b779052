package dev.lockstep.testsupport;

import org.jspecify.annotations.NullMarked;

/** Lets a slow test run small every day, and at full size before a release. */
@NullMarked
public final class Sizes {
  private Sizes() {}

  /** The large size applies with {@code -Dlarge=true}. */
  public static int of(int usual, int large) {
    return Boolean.getBoolean("large") ? large : usual;
  }
}
