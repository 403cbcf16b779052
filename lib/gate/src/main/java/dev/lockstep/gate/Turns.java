package dev.lockstep.gate;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.tree.LocalVariableNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Follows the author's loops over elements in an open order. Sorting or adding their outcomes
 * removes that order only if no turn depends on an earlier one, and every element has a turn.
 */
@NullMarked
final class Turns {
  private final Analysis analysis;

  Turns(Analysis analysis) {
    this.analysis = analysis;
  }

  private static Set<Source> setOf(Stream<Source> sources) {
    return sources.collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** The open orders in which a value is one element, or a part of one. */
  static Set<Source> ordersAround(Flow value) {
    Set<Source> orders = value.keeping(each -> each.hazard().isOrder()).sources();
    for (Thing each : value.things()) {
      orders = Flow.union(orders, each.partOf);
    }
    return orders;
  }

  /** The elements of a container, without the orders in which the container itself is one. */
  static Flow within(Flow container, Flow elements) {
    Set<Source> around = ordersAround(container);
    return elements.keeping(each -> !around.contains(each));
  }

  /** The parts of one element have their own order, so an order that is being visited is none. */
  private static Set<Source> orderOf(Step step, Flow elements) {
    if (!step.code().isOwn || step.context().isJudged()) {
      return Set.of();
    }
    Set<Source> order = setOf(elements.sources().stream().filter(each -> each.hazard().isOrder()));
    step.turns().stream()
        .filter(each -> each.fetch() != step.instruction())
        .forEach(each -> order.remove(each.order()));
    return order;
  }

  private static Set<Turn> over(Step step, Flow elements) {
    return orderOf(step, elements).stream()
        .map(each -> new Turn(step.instruction(), step.site(), each))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** The step for a function that is called with each of these elements. */
  static Step forEach(Step step, Flow elements) {
    return step.within(over(step, elements));
  }

  /** The hazards of a function that gets its own last result with each of these elements. */
  static Set<Source> folded(Step step, Flow elements, String place) {
    return in(step, place, over(step, elements).stream());
  }

  /** The hazards of using only the first or the last of these elements. */
  static Set<Source> someOf(Step step, Flow elements) {
    return setOf(
        orderOf(step, elements).stream()
            .map(
                each -> new Source(Hazard.CHOSEN, each.site(), each.what(), each.library(), each)));
  }

  /** The step takes one of these elements. Returns whether that is a turn of a loop. */
  boolean fetch(Step step, Flow elements) {
    Set<Turn> turns = over(step, elements);
    Loop loop = turns.isEmpty() ? null : step.code().loopAround(step.instruction());
    if (loop == null) {
      return false;
    }
    if (step.activation().loops.computeIfAbsent(loop, any -> new LinkedHashSet<>()).addAll(turns)) {
      analysis.repeat(step.activation());
      if (loop.endsEarly()) {
        analysis.control(step, loop.body, someOf(step, elements));
      }
    }
    return true;
  }

  /** Whether the step only asks if one of these loops has elements left. */
  static boolean testsForTheEnd(Step step) {
    int at = step.code().indexOf(step.instruction());
    return step.activation().loops.keySet().stream()
        .anyMatch(each -> each.body.get(at) && each.testsForTheEnd(at));
  }

  /** What a local variable depends on at this step because earlier turns change it. */
  static Set<Source> inVariable(Step step, int variable) {
    Set<Source> sources = new LinkedHashSet<>();
    int at = step.code().indexOf(step.instruction());
    for (Map.Entry<Loop, Set<Turn>> each : step.activation().loops.entrySet()) {
      if (each.getKey().body.get(at) && each.getKey().carries(variable)) {
        each.getValue().forEach(turn -> sources.add(turn.carried(nameOf(step, variable))));
      }
    }
    return sources;
  }

  /** Whether each of these loops around the step only keeps the variable's maximum or minimum. */
  static boolean keepsExtreme(Step step, VarInsnNode variable) {
    int at = step.code().indexOf(variable);
    return step.activation().loops.keySet().stream()
        .filter(each -> each.body.get(at) && each.carries(variable.var))
        .allMatch(each -> each.keepsExtreme(variable));
  }

  private static String nameOf(Step step, int variable) {
    Code code = step.code();
    int at = code.indexOf(step.instruction());
    return Stream.ofNullable(code.method.localVariables)
        .<LocalVariableNode>flatMap(all -> all.stream())
        .filter(each -> each.index == variable)
        .filter(each -> code.indexOf(each.start) <= at && at < code.indexOf(each.end))
        .map(each -> "the variable " + each.name)
        .findFirst()
        .orElse("local variable " + variable);
  }

  /** The same for a cell of these objects, unless they belong to one element. */
  static Set<Source> inCell(Step step, Flow owner, String cell, String place) {
    return in(
        step,
        place,
        step.turns().stream()
            .filter(turn -> !owner.sources().contains(turn.order()))
            .filter(turn ->
                owner.things().stream()
                    .anyMatch(each -> each.cell(cell).changedIn.contains(turn))));
  }

  /** The same for a place that each turn changes. */
  static Set<Source> inPlace(Step step, String place) {
    return in(step, place, step.turns().stream());
  }

  private static Set<Source> in(Step step, String place, Stream<Turn> turns) {
    return step.context().isJudged() ? Set.of() : setOf(turns.map(each -> each.carried(place)));
  }

  /** An index without the hazards of counting the turns. */
  static Flow asCursor(Step step, Flow index) {
    return index.keeping(source ->
        step.turns().stream().noneMatch(each -> each.carried(source.what()).equals(source)));
  }
}
