package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * How a step that draws from the engine's own sequences is kept to the values that were reserved
 * for it.
 */
@NullMarked
final class SequenceUse {
  private SequenceUse() {}

  /** Where the engine's sequences are set before the step. */
  static Map<String, SequenceState> positions(WorkspaceSchema schema, List<DrawnRange> ranges)
      throws RefusedSql {
    Sequences sequences = schema.database().sequences();
    Map<String, SequenceState> positions = schema.positions();
    for (DrawnRange range : ranges) {
      for (String name : positions.keySet()) {
        if (schema.isShared(name) && schema.source(name).equals(range.source())) {
          positions.put(name, sequences.startOf(range));
        }
      }
    }
    return positions;
  }

  /**
   * Notes the sequences that the step has set. Returns how many values it has drawn of each for
   * which fewer were reserved.
   */
  static Map<String, Integer> account(
      WorkspaceSchema schema,
      AnalyzedStep step,
      List<DrawnRange> ranges,
      Map<String, SequenceState> before,
      Map<String, SequenceState> after,
      RowChanges changes) {
    Map<String, Integer> reserved = new HashMap<>();
    ranges.forEach(range -> reserved.put(range.source(), range.count()));
    Map<String, Integer> needed = new TreeMap<>();
    for (Map.Entry<String, SequenceState> each : after.entrySet()) {
      SequenceState start = Objects.requireNonNull(before.get(each.getKey()));
      boolean isOwn = !schema.isShared(each.getKey());
      boolean isSet = step.has(Trait.SETS_SEQUENCE) || isOwn;
      long drawn = start.drawnUntil(each.getValue());
      if (isSet && !start.equals(each.getValue())) {
        changes.sequences().put(each.getKey(), each.getValue());
        if (!isOwn) {
          changes.sequencesBefore().put(each.getKey(), start);
        }
      } else if (!isSet && drawn > reserved.getOrDefault(schema.source(each.getKey()), 0)) {
        needed.put(schema.source(each.getKey()), (int) Math.min(Integer.MAX_VALUE, drawn));
      }
    }
    return needed;
  }

  /**
   * Takes the sequences that a step has set out of its changes, unless they are its transaction's
   * own.
   */
  static List<SequenceMove> takeMoves(WorkspaceSchema schema, RowChanges changes) {
    List<SequenceMove> moves = new ArrayList<>();
    changes
        .sequencesBefore()
        .forEach((name, from) ->
            moves.add(
                new SequenceMove(
                    schema.sharedName(name),
                    place(from),
                    place(Objects.requireNonNull(changes.sequences().remove(name))))));
    changes.sequencesBefore().clear();
    return moves;
  }

  private static SequenceMove.Place place(SequenceState state) {
    return new SequenceMove.Place(state.value(), state.called());
  }
}
