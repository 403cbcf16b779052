package dev.lockstep.gate;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Type;

/**
 * Models a call into the JDK. Each of its objects counts as a container: what goes in may come out
 * of any method, and the functions that it is given are called with its elements.
 */
@NullMarked
final class JdkCalls {
  private static final String ITERATOR = "java/util/Iterator";
  private static final String ITERABLE = "java/lang/Iterable";

  private final Analysis analysis;
  private final Classes classes;
  private final Heap heap;
  private final Hazards hazards = new Hazards();

  /** The collections of libraries whose elements are being fetched. */
  private final Set<Thing> visiting = new HashSet<>();

  JdkCalls(Analysis analysis) {
    this.analysis = analysis;
    classes = analysis.classes;
    heap = analysis.heap;
  }

  Flow call(Step step, Call call) {
    if (JdkTables.returnsFirstOperand(call)) {
      return view(step, call);
    } else if (call.name().equals("setValue") && !mapsOf(call.receiver()).isEmpty()) {
      for (Thing each : mapsOf(call.receiver())) {
        heap.write(step, each, Thing.CONTENTS, call.arguments().get(0), Heap.Change.STORES);
      }
      return withoutEntries(call.receiver());
    } else if (call.name().equals("entry") && call.owner().equals("java/util/Map")) {
      return Flow.of(call.operands());
    }
    Flow held = elements(step, call.receiver());
    if (JdkTables.visitsReceiver(call)) {
      held =
          held.after(
              analysis.dispatch.objects.hashOrder(step, call.receiver().things(), call.shown()));
    }
    Flow passed = passed(step, call);
    Flow visited = Turns.within(call.receiver(), held);
    if (JdkTables.fetches(call) && analysis.turns.fetch(step, visited)) {
      passed = Turns.asCursor(step, passed);
    } else {
      held = held.after(byPosition(step, call, visited));
    }
    Set<Source> hazard = hazard(step, call, held.after(passed));
    passed = passed.after(hazard);
    if (!call.isStatic()
        && call.descriptor().matches("\\(\\)(I|Ljava/lang/String;)")
        && call.name().matches("toString|hashCode")) {
      return analysis
          .dispatch
          .objects
          .inherited(step, call.receiver(), call.name())
          .after(hazard)
          .withConstant(constantOf(call));
    } else if (JdkTables.combinesFunctions(call.returned())) {
      return combine(step, call);
    }
    Flow all = held.or(passed);
    Flow inTurn = all;
    boolean isOrderFree = JdkTables.isOrderFree(call) && !JdkTables.leavesTies(call);
    if (isOrderFree) {
      // Which element is asked about may still depend on the order.
      all = all.inAnyOrder().after(Flow.of(call.operands()).sources());
    }
    Flow results =
        applyFunctions(
            Turns.forEach(step, visited).causedBy(all.inAnyOrder().sources()),
            call,
            call.name().equals("removeIf") ? inTurn : all);
    if (isReduction(call, "reduce") && !Reductions.ignoresOrder(classes, call)) {
      results = results.after(Turns.folded(step, visited, call.shown()));
    }
    change(step, call, passed.or(results), held, isOrderFree);
    if (call.isConstructor()) {
      for (Thing each : call.receiver().things()) {
        fill(step, call, each, passed.after(results));
      }
      return Heap.isImmutable(Type.getObjectType(call.owner()))
          ? passed.derived()
          : Flow.NONE.after(hazard);
    }
    return result(step, call, JdkTables.maps(call) ? results.after(all) : all.or(results), results)
        .after(hazard);
  }

  private static boolean isReduction(Call call, String name) {
    return call.name().equals(name) && call.owner().startsWith("java/util/stream/");
  }

  /** An entry is modelled as its key, its value, and an object that leads back to its map. */
  private Flow view(Step step, Call call) {
    Flow viewed = call.operands().get(0);
    if (call.name().matches("getKey|getValue")) {
      return withoutEntries(viewed);
    } else if (!call.name().equals("entrySet") || !step.code().isOwn) {
      return viewed;
    }
    Set<Thing> things = new LinkedHashSet<>(viewed.things());
    withoutEntries(viewed).things().forEach(each -> things.add(entriesOf(each)));
    return viewed.withThings(things);
  }

  /** It is the set of entries too, so it contains itself. */
  private Thing entriesOf(Thing map) {
    if (map.entries == null) {
      Thing entries = new Thing("java/util/Map$Entry", false, map.isFromSetup);
      entries.map = map;
      entries.maker = "entrySet";
      entries.ignoresOrder = true;
      heap.add(entries.cell(Thing.CONTENTS), Flow.of(entries));
      map.entries = entries;
    }
    return map.entries;
  }

  private static List<Thing> mapsOf(Flow entry) {
    return entry.things().stream().flatMap(each -> Stream.ofNullable(each.map)).toList();
  }

  private static Flow withoutEntries(Flow value) {
    Set<Thing> things = new LinkedHashSet<>(value.things());
    return things.removeIf(each -> each.map != null) ? value.withThings(things) : value;
  }

  /** The hazards of a result that depends on how far the elements have been visited. */
  private static Set<Source> byPosition(Step step, Call call, Flow held) {
    // An iterator that wraps another one passes all its elements on.
    boolean chooses = JdkTables.takesSome(call) && !step.code().method.name.equals("next");
    return Flow.union(
        chooses ? Turns.someOf(step, held) : Set.of(),
        JdkTables.tellsProgress(call)
            ? Turns.inCell(step, call.receiver(), Thing.CONTENTS, call.shown())
            : Set.of());
  }

  private Set<Source> hazard(Step step, Call call, Flow used) {
    Hazard hazard = hazards.of(call).orElse(null);
    if (hazard == null
        || (hazard == Hazard.IO
            && used.sources().stream().anyMatch(each -> each.hazard() == Hazard.OWN_FOLDER))) {
      return Set.of();
    }
    Set<Source> sources = analysis.hazard(step, hazard, call.shown());
    if (hazard == Hazard.IO) {
      analysis.raise(step, sources);
    } else if (hazard == Hazard.THREAD && call.name().equals("start")) {
      analysis.dispatch.apply(
          step.causedBy(sources), call.receiver(), "java/lang/Runnable", Flow.NONE);
    }
    return sources;
  }

  /** What the arguments bring: the elements of containers, and other objects themselves. */
  private Flow passed(Step step, Call call) {
    ObjectMethods objects = analysis.dispatch.objects;
    String method = JdkTables.objectMethodOf(call);
    Type[] types = call.parameters();
    Flow passed = Flow.NONE;
    for (int i = 0; i < types.length; i++) {
      Flow argument = call.arguments().get(i);
      if (Heap.isErased(types[i]) && method != null) {
        passed = passed.after(objects.call(step, argument, method));
      } else if (Heap.isErased(types[i])) {
        passed =
            passed.or(
                JdkTables.isMutator(call.name())
                    ? argument
                    : argument.after(heap.deeply(step, argument)));
      } else if (!Heap.isImmutable(types[i])
          && classes.functionOf(types[i].getInternalName()) == null) {
        Flow inner =
            elements(step, argument)
                .after(objects.hashOrder(step, argument.things(), call.shown()));
        passed =
            method == null ? passed.or(inner) : passed.after(objects.call(step, inner, method));
      } else {
        passed = passed.after(argument);
      }
    }
    return passed;
  }

  /** The contents of the JDK's objects, and what the iterators of other collections give. */
  private Flow elements(Step step, Flow container) {
    Flow all = heap.contents(step, container);
    for (Thing each : container.things()) {
      if (classes.isRead(each.type) && !each.isGiven && visiting.add(each)) {
        all = all.or(iterate(step, each));
        visiting.remove(each);
      }
    }
    return all;
  }

  private Flow iterate(Step step, Thing thing) {
    Dispatch dispatch = analysis.dispatch;
    boolean isMap = isOwnMethod(thing, "entrySet", "()Ljava/util/Set;");
    if (!isMap && !isOwnMethod(thing, "iterator", "()Ljava/util/Iterator;")) {
      return Flow.NONE;
    }
    Flow iterable =
        isMap
            ? dispatch.virtual(
                step, Flow.of(thing), "java/util/Map", "entrySet", "()Ljava/util/Set;")
            : Flow.of(thing);
    Flow iterator =
        dispatch.virtual(step, iterable, ITERABLE, "iterator", "()Ljava/util/Iterator;");
    Flow next = dispatch.virtual(step, iterator, ITERATOR, "next", "()Ljava/lang/Object;");
    return isMap
        ? next.or(
                dispatch.virtual(
                    step, next, "java/util/Map$Entry", "getKey", "()Ljava/lang/Object;"))
            .or(
                dispatch.virtual(
                    step, next, "java/util/Map$Entry", "getValue", "()Ljava/lang/Object;"))
        : next;
  }

  private boolean isOwnMethod(Thing thing, String name, String descriptor) {
    return classes.code(classes.implementor(thing.type, name, descriptor), name, descriptor)
        != null;
  }

  /** A comparator, a collector or a composed function. */
  private Flow combine(Step step, Call call) {
    Thing combined = heap.make(step, call.returned().getInternalName());
    Flow parts = Flow.of(call.operands());
    boolean inherits = call.name().matches("reversed|reverseOrder|collectingAndThen");
    combined.maker =
        inherits
            ? parts.things().stream().map(each -> each.maker).max(String::compareTo).orElse("")
            : call.name();
    combined.ignoresOrder =
        inherits
            ? parts.things().stream()
                .anyMatch(each -> each.ignoresOrder && each.maker.equals("reducing"))
            : isReduction(call, "reducing") && Reductions.ignoresOrder(classes, call);
    heap.write(step, combined, Thing.FUNCTIONS, functionsIn(step, parts), Heap.Change.NONE);
    return Flow.of(combined).after(parts);
  }

  private Flow functionsIn(Step step, Flow value) {
    Flow functions = value;
    for (Thing each : value.things()) {
      functions = functions.or(heap.read(step, each, Thing.FUNCTIONS));
    }
    return functions;
  }

  /** Returns what the functions of this call return. */
  private Flow applyFunctions(Step step, Call call, Flow elements) {
    Type[] types = call.parameters();
    Set<Thing> combined = new LinkedHashSet<>(call.receiver().things());
    combined.removeIf(each -> !each.cells.containsKey(Thing.FUNCTIONS));
    Flow functions = Flow.NONE.withThings(combined);
    for (int i = 0; i < types.length; i++) {
      if (JdkTables.combinesFunctions(types[i])
          || (types[i].getSort() == Type.OBJECT
              && classes.functionOf(types[i].getInternalName()) != null)) {
        functions = functions.or(call.arguments().get(i));
      }
    }
    if (functions.things().isEmpty()) {
      return Flow.NONE;
    }
    // One function of a collector or a comparator gets what another has returned.
    Thing returned = heap.make(step, Classes.OBJECT);
    Flow argument = elements;
    if (call.name().matches("collect|reduce|merge|compute")
        || functions.things().stream().anyMatch(each -> each.lambda == null)) {
      argument = argument.or(heap.read(step, returned, Thing.FUNCTIONS));
    } else if (isMemo(call)) {
      argument = Flow.NONE.withThings(call.arguments().get(0).things()).withConstant(Flow.VARIES);
    }
    Flow results = Flow.NONE;
    for (Thing each : functionsIn(step, functions).things()) {
      for (String type : classes.supertypes(each.type)) {
        results = results.or(analysis.dispatch.apply(step, Flow.of(each), type, argument));
      }
    }
    heap.write(step, returned, Thing.FUNCTIONS, results, Heap.Change.NONE);
    if (call.name().startsWith("flatMap")) {
      return elements(step, results);
    }
    return JdkTables.isOrderFree(call) && !call.name().equals("reduce")
            || call.name().equals("filter")
        ? results.derived().inAnyOrder()
        : call.name().equals("reduce") ? results.inAnyOrder() : results;
  }

  private static boolean isMemo(Call call) {
    return call.name().equals("computeIfAbsent");
  }

  private void change(Step step, Call call, Flow added, Flow held, boolean isOrderFree) {
    Heap.Change change = JdkTables.changeOf(call);
    if (call.name().startsWith("next") && call.owner().contains("Iterator")) {
      call.receiver()
          .things()
          .forEach(each -> heap.write(step, each, Thing.CONTENTS, Flow.NONE, change));
    }
    Set<Thing> changed = new LinkedHashSet<>();
    Deque<Thing> open = new ArrayDeque<>(JdkTables.changedBy(call).things());
    while (!open.isEmpty()) {
      Thing each = open.remove();
      if (changed.add(each)) {
        each.ignoresOrder |= isOrderFree && call.name().equals("sort");
        heap.write(step, each, Thing.CONTENTS, added, change);
        open.addAll(heap.read(step, each, Thing.WRAPPED).things());
      }
    }
    for (Thing each :
        JdkTables.fillsArrays(call) ? Flow.of(call.arguments()).things() : Set.<Thing>of()) {
      if (each.isArray()) {
        heap.write(step, each, Thing.CONTENTS, held, Heap.Change.NONE);
      }
    }
  }

  /** Gives a new object the traits and the contents with which this call makes it. */
  private void fill(Step step, Call call, Thing made, Flow contents) {
    made.maker = classes.isRead(made.type) || call.isConstructor() ? "" : call.name();
    made.partOf = Flow.union(made.partOf, Turns.ordersAround(Flow.of(call.operands())));
    made.isUnordered |= JdkTables.makesHashTable(call);
    made.ignoresOrder |= made.isUnordered || JdkTables.makesSorted(call);
    heap.write(step, made, Thing.CONTENTS, contents, Heap.Change.NONE);
    if (JdkTables.wraps(call)) {
      heap.write(
          step,
          made,
          Thing.WRAPPED,
          Flow.NONE.withThings(
              Flow.of(call.isConstructor() ? call.arguments() : call.operands()).things()),
          Heap.Change.NONE);
    }
  }

  private Flow result(Step step, Call call, Flow all, Flow results) {
    Type type = call.returned();
    if (Heap.isImmutable(type)) {
      boolean needsOnlyAscii =
          call.name().matches("parse\\w*|equals|(starts|ends)With|matches|isEmpty");
      return all.derived()
          .keeping(each -> !needsOnlyAscii || each.hazard() != Hazard.CHARSET)
          .withConstant(constantOf(call));
    } else if (call.name().equals("collect")) {
      return collect(step, call, all, results);
    } else if (isMemo(call) && !results.isInput()) {
      // The function depends on the key alone, so it does not matter what the map held before.
      return all.keeping(each -> each.hazard() != Hazard.STATE).after(results);
    } else if (Heap.isErased(type) && !call.name().equals("clone")) {
      boolean isContainer =
          call.owner().matches("java/(util/.*|lang/(Iterable|ThreadLocal|ref/.*))");
      return isContainer ? all.withConstant(Flow.VARIES) : all.or(heap.given(step, type));
    } else if (type.getInternalName().equals(call.owner())
        && !JdkTables.changedBy(call).things().isEmpty()) {
      return call.receiver(); // a builder
    } else if (type.getInternalName().equals("java/util/Map$Entry")) {
      return all;
    }
    Thing made =
        heap.make(step, call.name().equals("clone") ? call.owner() : type.getInternalName());
    fill(step, call, made, all);
    return Flow.of(made).after(call.receiver().inAnyOrder());
  }

  private Flow collect(Step step, Call call, Flow elements, Flow results) {
    Set<Thing> collectors = call.arguments().get(0).things();
    if (!collectors.isEmpty() && collectors.stream().allMatch(JdkTables::isSummingCollector)) {
      return elements.inAnyOrder();
    }
    Thing group = heap.make(step, "java/util/List");
    Thing made = heap.make(step, "java/util/Collection");
    group.maker = call.name();
    made.maker = call.name();
    Set<Thing> supplied = new LinkedHashSet<>(results.things());
    supplied.removeIf(
        each -> each.isGiven || each.isFromSetup != made.isFromSetup || !isCollection(each));
    boolean isHashing =
        supplied.isEmpty() && collectors.stream().anyMatch(JdkTables::isHashingCollector);
    made.isUnordered = isHashing;
    made.ignoresOrder =
        isHashing || (!supplied.isEmpty() && supplied.stream().allMatch(each -> each.ignoresOrder));
    group.ignoresOrder = made.ignoresOrder;
    boolean makesMap =
        collectors.stream().anyMatch(each -> each.maker.matches("to\\w*Map|groupingBy\\w*"));
    Flow kept = makesMap ? withoutEntries(elements) : elements;
    heap.write(step, group, Thing.CONTENTS, kept, Heap.Change.NONE);
    supplied.add(made);
    for (Thing each : supplied) {
      heap.write(step, each, Thing.CONTENTS, kept.or(Flow.of(group)), Heap.Change.NONE);
    }
    // A collector may also give a string or a number, which has no object to hold its hazards.
    boolean joins = collectors.stream().anyMatch(each -> each.maker.matches("joining|reducing"));
    return Flow.NONE
        .withThings(supplied)
        .after(joins ? elements : elements.inAnyOrder())
        .withConstant(Flow.VARIES);
  }

  private boolean isCollection(Thing thing) {
    return classes.isSubtype(thing.type, "java/util/Collection")
        || classes.isSubtype(thing.type, "java/util/Map");
  }

  /** A number's text is ASCII. */
  private static Object constantOf(Call call) {
    boolean isNumber =
        call.owner().matches("java/(lang/(Long|Integer|Boolean)|math/.*|util/UUID)")
            || call.descriptor().matches("\\([IJZ]\\).*") && call.name().equals("valueOf");
    return isNumber && call.returned().getInternalName().equals("java/lang/String")
        ? ObjectMethods.ASCII
        : Flow.VARIES;
  }
}
