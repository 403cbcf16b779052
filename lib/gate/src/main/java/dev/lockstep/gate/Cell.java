package dev.lockstep.gate;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A field of a {@link Thing}, with all values that it ever has. */
@NullMarked
final class Cell {
  Flow value = Flow.NONE;

  /** These must be interpreted again when the value grows. */
  final Set<Activation> readers = new LinkedHashSet<>();

  /** The turns that change it, and which its object outlasts. */
  final Set<Turn> changedIn = new HashSet<>();

  /** A place at which a call changes it. */
  @Nullable Step change;

  /** The same, where the new value follows from the call or from the old value. */
  @Nullable Step changeByData;

  /** Whether the code for checkpoints reads it. */
  boolean isSaved;

  /** Whether the code for checkpoints writes it. */
  boolean isRestored;

  /** Whether the author has judged the field. */
  boolean isJudged;
}
