package dev.lockstep.api;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A right on a range of keys, or a role, that a command needs. Keys are ordered byte by byte,
 * unsigned. The arrays are not copied, and must not be changed.
 */
@NullMarked
public final class Need {
  public static final String READ = "read";
  public static final String WRITE = "write";

  private static final byte[] FIRST = {};

  private enum Scope {
    RANGE,
    SOME_KEY,
    ROLE
  }

  private final String name;
  private final Scope scope;
  private final @Nullable Need alternative;
  private final byte[] from;
  private final byte @Nullable [] to;

  private Need(
      String name, Scope scope, byte[] from, byte @Nullable [] to, @Nullable Need alternative) {
    this.name = name;
    this.scope = scope;
    this.alternative = alternative;
    this.from = from;
    this.to = to;
  }

  /** The right on all keys. */
  public static Need all(String right) {
    return range(right, FIRST, null);
  }

  /** The right on one key. */
  public static Need key(String right, byte[] key) {
    return range(right, key, Arrays.copyOf(key, key.length + 1));
  }

  /** The right on all keys that start with these bytes. */
  public static Need prefix(String right, byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xff) {
      length--;
    }
    if (length == 0) {
      return range(right, prefix, null);
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return range(right, prefix, end);
  }

  /**
   * The right on a range.
   *
   * @param to the first key beyond it, or null if it has no end
   */
  public static Need range(String right, byte[] from, byte @Nullable [] to) {
    return new Need(right, Scope.RANGE, from, to, null);
  }

  /** The right on at least one key, whichever that is. */
  public static Need someKey(String right) {
    return new Need(right, Scope.SOME_KEY, FIRST, null, null);
  }

  /** A role, whatever rights the caller has. */
  public static Need role(String role) {
    return new Need(role, Scope.ROLE, FIRST, null, null);
  }

  /** Either of the two is enough. A refusal names this one. */
  public Need or(Need other) {
    return new Need(name, scope, from, to, alternative == null ? other : alternative.or(other));
  }

  /** The need that {@link #or} was given, or null. */
  public @Nullable Need alternative() {
    return alternative;
  }

  public boolean isForSomeKey() {
    return scope == Scope.SOME_KEY;
  }

  /** The right or the role. */
  public String name() {
    return name;
  }

  public boolean isRole() {
    return scope == Scope.ROLE;
  }

  /** The first key. */
  public byte[] from() {
    return from;
  }

  /** The first key beyond the range, or null. */
  public byte @Nullable [] to() {
    return to;
  }

  /** Names the right or the role, and no key. */
  @Override
  public String toString() {
    return (isRole() ? "the role " : "the right ") + name;
  }
}
