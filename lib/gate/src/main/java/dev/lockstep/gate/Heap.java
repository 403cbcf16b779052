package dev.lockstep.gate;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;

/** The objects of an analysis. A cell keeps every value that it is ever given. */
@NullMarked
final class Heap {
  /** How a write changes an object. */
  enum Change {
    /** It builds the object, or fills a cache. */
    NONE,
    /** It stores a value. */
    STORES,
    /** It goes on from the old value, as a counter does. */
    ADVANCES
  }

  private record Birth(AbstractInsnNode instruction, Context context, String type) {}

  private record Given(String type, boolean isFromSetup) {}

  private static final Pattern IMMUTABLE =
      Pattern.compile(
          "java/lang/(String|Boolean|Byte|Character|Short|Integer|Long|Float|Double|Number|Math|Class)"
              + "|java/math/.*|java/time/(?!Clock|InstantSource|DayOfWeek|Month$).*"
              + "|java/util/(UUID|Locale|Currency)");

  /** The types for which a generic method's type variable stands in bytecode. */
  private static final Set<String> ERASED =
      Set.of(Classes.OBJECT, "java/lang/Enum", "java/lang/Comparable", "java/lang/Record");

  /** Has a cell for each static field. */
  final Thing statics = new Thing(Classes.OBJECT, false, true);

  final Thing service;

  private final Classes classes;
  private final Budget budget;
  private final Consumer<Activation> onStale;
  private final Map<Birth, Thing> made = new HashMap<>();
  private final Map<Given, Thing> given = new HashMap<>();

  Heap(Classes classes, String serviceType, Budget budget, Consumer<Activation> onStale) {
    this.budget = budget;
    this.classes = classes;
    this.onStale = onStale;
    service = new Thing(serviceType, false, true);
  }

  /** Whether values of the type need no {@link Thing}. */
  static boolean isImmutable(Type type) {
    return type.getSort() < Type.ARRAY || IMMUTABLE.matcher(type.getInternalName()).matches();
  }

  static boolean isErased(Type type) {
    return type.getSort() == Type.OBJECT && ERASED.contains(type.getInternalName());
  }

  /** The object that this step makes. */
  Thing make(Step step, String type) {
    Thing thing =
        made.computeIfAbsent(
            new Birth(step.instruction(), step.context(), type),
            any -> new Thing(type, false, step.phase() == Context.Phase.SETUP));
    thing.madeIn = Flow.union(thing.madeIn, step.turns());
    return thing;
  }

  /** A value from outside. It is an input, unless the service gets it during its setup. */
  Flow given(Type type, boolean isFromSetup) {
    Flow flow =
        isImmutable(type)
            ? Flow.NONE
            : Flow.of(
                given.computeIfAbsent(
                    new Given(type.getInternalName(), isFromSetup),
                    key -> new Thing(key.type(), true, isFromSetup)));
    return isFromSetup ? flow.withConstant(Flow.VARIES) : flow.asInput();
  }

  Flow given(Step step, Type type) {
    return given(type, step.phase() == Context.Phase.SETUP);
  }

  /** The value, without the objects that cannot have this type. */
  Flow cast(Flow value, Type type) {
    if (value.things().isEmpty() || type.getInternalName().equals("java/util/Map$Entry")) {
      return value; // an entry is modelled as its key or its value
    } else if (isImmutable(type)) {
      return value.withThings(Set.of());
    }
    String wanted = type.getInternalName();
    Set<Thing> kept = new LinkedHashSet<>();
    for (Thing each : value.things()) {
      if (classes.isSubtype(each.type, wanted) || (each.isArray() && wanted.charAt(0) == '[')) {
        kept.add(each);
      } else if (each.isGiven
          && (classes.isSubtype(wanted, each.type) || ERASED.contains(each.type))) {
        kept.addAll(given(type, each.isFromSetup).things());
      } else if (!each.maker.isEmpty() && !classes.isRead(wanted) && each.lambda == null) {
        kept.add(each); // only the type that its maker declares is known
      }
    }
    return kept.equals(value.things()) ? value : value.withThings(kept);
  }

  Flow read(Step step, Thing thing, String name) {
    Cell cell = thing.cell(name);
    budget.spend(1 + cell.value.things().size());
    cell.readers.add(step.activation());
    cell.isSaved |= step.phase() == Context.Phase.CHECKPOINT;
    return thing.ignoresOrder ? cell.value.inAnyOrder() : cell.value;
  }

  /** A field of any of these objects. */
  Flow read(Step step, Flow owner, String name, Type type) {
    Flow value = Flow.NONE;
    for (Thing each : owner.things()) {
      value = value.or(read(step, each, name));
      if (each.isGiven) {
        value = value.or(given(type, each.isFromSetup));
      }
    }
    return value.after(owner);
  }

  /** What an array or an object of the JDK holds. */
  Flow contents(Step step, Flow container) {
    Flow value = Flow.NONE;
    for (Thing each : container.things()) {
      Type element =
          each.isArray() ? Type.getType(each.type.substring(1)) : Type.getType(Object.class);
      value = value.or(read(step, Flow.of(each), Thing.CONTENTS, element));
    }
    return value.after(container);
  }

  /** A value that depends on all that this one leads to, apart from the service and functions. */
  Flow deeply(Step step, Flow value) {
    Flow all = value.derived();
    for (Thing thing : reachable(step, value)) {
      for (String name : List.copyOf(thing.cells.keySet())) {
        all = all.after(read(step, thing, name));
      }
    }
    return all;
  }

  /** The objects of this value, and those that they hold. */
  Set<Thing> reachable(Step step, Flow value) {
    Set<Thing> seen = new LinkedHashSet<>();
    Deque<Thing> open = new ArrayDeque<>(value.things());
    while (!open.isEmpty()) {
      Thing thing = open.remove();
      if (thing != service && thing.lambda == null && seen.add(thing)) {
        // A cell that is added later announces itself through this one.
        read(step, thing, Thing.CONTENTS);
        thing.cells.values().forEach(cell -> open.addAll(cell.value.things()));
      }
    }
    return seen;
  }

  void write(Step step, Thing thing, String name, Flow value, Change change) {
    Cell cell = thing.cell(name);
    Flow stored = value.after(step.guard());
    cell.isRestored |= step.phase() == Context.Phase.CHECKPOINT;
    if (change != Change.NONE && step.phase() == Context.Phase.CALL && !step.context().isJudged()) {
      boolean isByData = change == Change.ADVANCES || stored.isInput();
      cell.changeByData = cell.changeByData == null && isByData ? step : cell.changeByData;
      // A library also stores constants, to fill its caches.
      cell.change = cell.change == null && (isByData || step.code().isOwn) ? step : cell.change;
    }
    for (Turn each : change == Change.NONE || cell.isJudged ? Set.<Turn>of() : step.turns()) {
      if (!thing.madeIn.contains(each) && cell.changedIn.add(each)) {
        cell.readers.forEach(onStale);
      }
    }
    if (add(cell, cell.isJudged ? stored.keeping(any -> false) : stored)
        && cell.readers.isEmpty()) {
      thing.cell(Thing.CONTENTS).readers.forEach(onStale);
    }
  }

  /** Returns whether the cell has grown. */
  boolean add(Cell cell, Flow value) {
    budget.spend(1 + value.things().size());
    Flow before = cell.value;
    cell.value = before.or(value);
    boolean hasGrown = !cell.value.equals(before);
    if (hasGrown) {
      cell.readers.forEach(onStale);
    }
    return hasGrown;
  }
}
