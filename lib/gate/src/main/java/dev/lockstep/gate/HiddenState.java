package dev.lockstep.gate;

import dev.lockstep.api.MessageContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Type;

/**
 * Finds the objects that outlast a call and that calls change, although no checkpoint holds them.
 * Their values then depend on when the replica last started.
 */
@NullMarked
final class HiddenState {
  /**
   * An object that outlasts calls.
   *
   * @param field the author's field through which it is reached
   * @param isSaved whether the code for checkpoints uses that field
   * @param isReplaced whether a restore replaces the object
   */
  private record Lasting(Thing thing, String field, boolean isSaved, boolean isReplaced) {}

  private final Analysis analysis;
  private final Set<Cell> known = new HashSet<>();

  HiddenState(Analysis analysis) {
    this.analysis = analysis;
  }

  /** Makes each such cell a hazard for those who read it. Returns whether it found a new one. */
  boolean mark() {
    int before = known.size();
    Set<Thing> seen = new HashSet<>();
    Deque<Lasting> open = new ArrayDeque<>();
    open.add(new Lasting(analysis.heap.service, "", false, false));
    open.add(new Lasting(analysis.heap.statics, "", false, false));
    while (!open.isEmpty()) {
      Lasting next = open.remove();
      if (seen.add(next.thing) && (next.thing.isFromSetup || !next.thing.isGiven)) {
        next.thing.cells.forEach((name, cell) -> visit(next, name, cell, open));
      }
    }
    return known.size() > before;
  }

  private boolean holds(Cell cell, String type) {
    return cell.value.things().stream()
        .anyMatch(each -> analysis.classes.isSubtype(each.type, type));
  }

  private void visit(Lasting owner, String name, Cell cell, Deque<Lasting> open) {
    boolean isOwn =
        name.contains(".") && analysis.classes.isOwn(name.substring(0, name.indexOf('.')));
    // A library's thread-locals are scratch space, and the iterators that it shares are empty.
    boolean isScratch =
        isOwn
            ? holds(cell, Type.getInternalName(MessageContext.class))
            : holds(cell, "java/lang/ThreadLocal")
                || (owner.thing == analysis.heap.statics && holds(cell, "java/util/Iterator"));
    if (cell.isJudged || isScratch) {
      return;
    }
    String field =
        (isOwn && !name.contains("$0")) || owner.field.isEmpty()
            ? Call.simpleName(name)
            : owner.field;
    // A snapshot must use each field of the author's lasting objects, but need only reach others.
    boolean isSaved =
        cell.isSaved
            || cell.isRestored
            || owner.isReplaced
            || (owner.isSaved && !(isOwn && owner.thing.isFromSetup));
    Step change = owner.thing.isFromSetup ? cell.change : cell.changeByData;
    if (change == null || isSaved) {
      for (Thing each : cell.value.things()) {
        open.add(new Lasting(each, field, isSaved, owner.isReplaced || cell.isRestored));
      }
    } else if (known.add(cell)) {
      Source source = new Source(Hazard.STATE, change.site(), "the field " + field, null);
      if (change.code().isOwn) {
        analysis.found.add(source);
      }
      analysis.heap.add(cell, Flow.NONE.after(Set.of(source)));
    }
  }
}
