package dev.lockstep.gate;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/**
 * All objects that one instruction makes in one context, or all of a type that come from outside.
 */
@NullMarked
final class Thing {
  /** The cell of an array's or a collection's elements, and of all that a JDK object holds. */
  static final String CONTENTS = "<contents>";

  /** The cell of the object to which an iterator or a stream passes changes on. */
  static final String WRAPPED = "<wrapped>";

  /** The cell of the functions within a comparator or a collector. */
  static final String FUNCTIONS = "<functions>";

  /** An internal name, or the descriptor of an array. */
  final String type;

  /** Whether it comes from outside the code that is read, and may be of any subtype. */
  final boolean isGiven;

  /** Whether it exists before the first call. */
  final boolean isFromSetup;

  final Map<String, Cell> cells = new LinkedHashMap<>();

  /** The turns that each make such an object for themselves. */
  Set<Turn> madeIn = Set.of();

  /** The open orders in which it is part of one element. They do not concern its own contents. */
  Set<Source> partOf = Set.of();

  /** What made it, if it is a lambda. Its cells are the captured values, by number. */
  @Nullable InvokeDynamicInsnNode lambda;

  /** Whether it is a lambda within code that the author has judged. */
  boolean isJudged;

  /** What stands for its entries, if it is a map whose entries the author's code visits. */
  @Nullable Thing entries;

  /** The map for whose entries it stands. */
  @Nullable Thing map;

  /** The JDK method that made it. */
  String maker = "";

  /** Whether it is a hash table. */
  boolean isUnordered;

  /** Whether the order in which elements are added leaves no trace. */
  boolean ignoresOrder;

  Thing(String type, boolean isGiven, boolean isFromSetup) {
    this.type = type;
    this.isGiven = isGiven;
    this.isFromSetup = isFromSetup;
  }

  Cell cell(String name) {
    return cells.computeIfAbsent(name, any -> new Cell());
  }

  boolean isArray() {
    return type.charAt(0) == '[';
  }
}
