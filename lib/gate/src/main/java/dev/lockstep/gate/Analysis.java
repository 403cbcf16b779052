package dev.lockstep.gate;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.tree.TryCatchBlockNode;

/** Interprets methods until no value grows any more, and collects the hazards on the way. */
@NullMarked
final class Analysis {
  /** Deeper calls wait in the queue, so that the stack stays small. */
  private static final int MOST_DEPTH = 40;

  private record Key(Code code, Context context) {}

  final Classes classes;
  final Heap heap;
  final Dispatch dispatch;
  final Linkage linkage;
  final Turns turns = new Turns(this);

  /** All hazards that the code contains, and those that reach stored data or a reply. */
  final Set<Source> found = new LinkedHashSet<>();

  final Set<Source> reaching = new LinkedHashSet<>();

  private final Map<Key, Activation> activations = new HashMap<>();
  private final Set<Activation> stale = new LinkedHashSet<>();
  private final Set<String> initialized = new HashSet<>();
  final Budget budget;
  private final boolean isCoarse;
  private int depth;

  /**
   * @param isCoarse whether all calls of one of the author's methods are taken together. That is
   *     much less work in a large service, and may mix up the values of two callers
   */
  Analysis(Classes classes, String service, boolean isCoarse) {
    this.isCoarse = isCoarse;
    this.classes = classes;
    budget = new Budget(isCoarse);
    heap = new Heap(classes, service, budget, stale::add);
    dispatch = new Dispatch(this);
    linkage = new Linkage(this);
  }

  /** The method must be interpreted again. */
  void repeat(Activation activation) {
    stale.add(activation);
  }

  void finish() {
    while (!stale.isEmpty()) {
      run(stale.iterator().next());
    }
  }

  /** Calls a method, and returns what is known of that call so far. */
  Activation activate(
      Code code, Context given, List<Flow> operands, Set<Source> guard, Set<Turn> during) {
    Context context =
        (isCoarse && code.isOwn ? Context.root(given.phase(), code.site()) : given)
            .judgedIf(given.isJudged() || code.isJudged());
    Activation callee = activations.get(new Key(code, context));
    if (callee == null) {
      callee = new Activation(code, context);
      activations.put(new Key(code, context), callee);
      stale.add(callee);
    }
    if (callee.take(operands, guard, code.isOwn ? during : Set.of())) {
      stale.add(callee);
    }
    if (stale.contains(callee) && !callee.isRunning && depth < MOST_DEPTH) {
      run(callee);
    }
    return callee;
  }

  private void run(Activation activation) {
    stale.remove(activation);
    Flow result = activation.result;
    Set<Source> raises = activation.raises;
    activation.isRunning = true;
    depth++;
    try {
      new MethodFlow(this, activation).run();
    } finally {
      depth--;
      activation.isRunning = false;
    }
    if (!result.equals(activation.result) || raises != activation.raises) {
      stale.addAll(activation.callers);
    }
  }

  /** Notes a hazard at this step, and returns what a value that it affects depends on. */
  Set<Source> hazard(Step step, Hazard hazard, String what) {
    // A library hashes objects for its tables, and reads properties to choose between equals.
    boolean isHarmless =
        !step.code().isOwn
            && (hazard == Hazard.IDENTITY
                || (hazard == Hazard.MACHINE
                    && step.context().anchor() == null
                    && !what.contains("getenv")));
    if (isHarmless || step.context().isJudged()) {
      return Set.of();
    }
    Source source = step.source(hazard, what);
    if (step.phase() != Context.Phase.BACKGROUND) {
      found.add(source);
    }
    return Set.of(source);
  }

  /** The value, and whether this step runs, become stored data or a reply. */
  void reach(Step step, Flow value) {
    reaching.addAll(heap.deeply(step, value).sources());
    reaching.addAll(step.guard());
  }

  /** The instructions depend on these hazards from now on. */
  void control(Step step, BitSet instructions, Set<Source> sources) {
    Map<Integer, Set<Source>> control = step.activation().control;
    instructions.stream()
        .forEach(index -> {
          Set<Source> before = control.getOrDefault(index, Set.of());
          if (!before.containsAll(sources)) {
            control.put(index, Flow.union(before, sources));
            stale.add(step.activation());
          }
        });
  }

  /** These hazards decide whether the step throws. */
  void raise(Step step, Set<Source> sources) {
    if (sources.isEmpty()) {
      return;
    }
    Code code = step.code();
    for (TryCatchBlockNode each : code.handlersOf(step.instruction())) {
      control(
          step,
          code.branches().afterThrow(code.indexOf(step.instruction()), each.handler),
          sources);
    }
    step.activation().raises = Flow.union(step.activation().raises, sources);
  }

  /** The class is used, so its static fields get their values. */
  void initialize(String type, Site site) {
    for (String each : classes.supertypes(type)) {
      Code code = initialized.add(each) ? classes.code(each, "<clinit>", "()V") : null;
      if (code != null) {
        activate(code, Context.root(Context.Phase.SETUP, site), List.of(), Set.of(), Set.of());
      }
    }
  }
}
