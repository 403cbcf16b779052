package dev.lockstep.gate;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.analysis.Value;

/**
 * What is known of a value. Immutable.
 *
 * @param size in slots of the JVM
 * @param things the objects that it may be. Numbers, strings and other immutable values have none
 * @param sources the hazards on which it depends
 * @param isInput whether it depends on a command or on the state
 * @param constant its value, if that is always the same
 * @param origin the variable from which it was just loaded
 */
@NullMarked
record Flow(
    int size,
    Set<Thing> things,
    Set<Source> sources,
    boolean isInput,
    @Nullable Object constant,
    @Nullable Object origin)
    implements Value {
  /** Stands for no value at all, so it is neutral in {@link #or}. */
  static final Flow NONE = new Flow(1, Set.of(), Set.of(), false, null, null);

  /** In place of a constant: a value that varies, though it depends on nothing of interest. */
  static final Object VARIES = new Object();

  /** In place of a constant: a number without a fraction. */
  static final Object WHOLE = new Object();

  static Flow of(Thing thing) {
    return NONE.withThings(Set.of(thing));
  }

  static Flow of(Collection<Flow> flows) {
    Flow all = NONE;
    for (Flow each : flows) {
      all = all.or(each);
    }
    return all;
  }

  @Override
  public int getSize() {
    return size;
  }

  /** A value that may be either of the two. */
  Flow or(Flow other) {
    Object both = constant == null ? other.constant : constant;
    if (other.constant != null && !other.constant.equals(both)) {
      both =
          both instanceof String text && other.constant instanceof String more
              ? (text.contains(more) ? text : more.contains(text) ? more : text + more)
              : VARIES;
    }
    return new Flow(
        size,
        union(things, other.things),
        union(sources, other.sources),
        isInput || other.isInput,
        both,
        Objects.equals(origin, other.origin) ? origin : null);
  }

  /** The same objects, which now depend on the other value too. */
  Flow after(Flow other) {
    return new Flow(
        size, things, union(sources, other.sources), isInput || other.isInput, constant, origin);
  }

  Flow after(Set<Source> more) {
    return more.isEmpty()
        ? this
        : new Flow(size, things, union(sources, more), isInput, constant, origin);
  }

  /** A value that is computed from this one. */
  Flow derived() {
    return new Flow(1, Set.of(), sources, isInput, VARIES, null);
  }

  Flow withThings(Set<Thing> others) {
    return new Flow(size, others, sources, isInput, constant, origin);
  }

  Flow withSize(int slots) {
    return slots == size ? this : new Flow(slots, things, sources, isInput, constant, origin);
  }

  Flow withConstant(@Nullable Object value) {
    return new Flow(size, things, sources, isInput, value, origin);
  }

  Flow withOrigin(@Nullable Object variable) {
    return new Flow(size, things, sources, isInput, constant, variable);
  }

  Flow asInput() {
    return new Flow(size, things, sources, true, VARIES, origin);
  }

  /** Keeps only some of the sources. */
  Flow keeping(Predicate<Source> isKept) {
    if (sources.stream().allMatch(isKept)) {
      return this;
    }
    Set<Source> kept = new LinkedHashSet<>(sources);
    kept.removeIf(isKept.negate());
    return new Flow(size, things, kept, isInput, constant, origin);
  }

  Flow inAnyOrder() {
    return keeping(source -> !source.hazard().isOrder());
  }

  /** The text of a constant. One that may be several constants has the texts of them all. */
  @Nullable String text() {
    return constant instanceof String text && !isInput ? text : null;
  }

  /** Returns one of the arguments if it has all elements, and changes neither. */
  static <T> Set<T> union(Set<T> one, Set<T> other) {
    if (one == other || one.containsAll(other)) {
      return one;
    } else if (other.containsAll(one)) {
      return other;
    }
    Set<T> both = new LinkedHashSet<>(one);
    both.addAll(other);
    return both;
  }
}
