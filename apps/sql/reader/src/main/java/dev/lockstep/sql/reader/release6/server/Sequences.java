package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.DrawnRange;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.SequenceState;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The positions of all sequences under version 2 of the SQL rules. They are replicated state: the
 * engine's own sequences are set from here before anything uses them. The service thread writes;
 * any thread reads.
 */
@NullMarked
final class Sequences implements Numbers {
  private final Map<String, SequenceState> states = new ConcurrentSkipListMap<>();

  /**
   * By sequence, the position in the order of the definition that last made, renamed or moved it.
   * It is part of the name by which clients reserve, so that older reservations are not used.
   */
  private final Map<String, Long> generations = new ConcurrentSkipListMap<>();

  private final Dialect dialect;
  private String lastTaken = "";

  Sequences(Dialect dialect) {
    this.dialect = dialect;
  }

  /** A copy, by name. */
  Map<String, SequenceState> states() {
    return new TreeMap<>(states);
  }

  /** The name by which clients reserve values of a sequence. */
  String source(String sequence) {
    return generations.get(sequence) + ":" + sequence;
  }

  /** Null if it is not the source of a sequence, or not any more. */
  @Nullable String sequenceOf(String source) {
    String sequence = source.substring(source.indexOf(':') + 1);
    return states.containsKey(sequence) && source(sequence).equals(source) ? sequence : null;
  }

  private String known(String source) throws RefusedSql {
    String sequence = sequenceOf(source);
    if (sequence == null) {
      throw Refusals.of("40001", "a schema change has moved or removed the sequence; run it again");
    }
    return sequence;
  }

  private SequenceState state(String sequence) {
    return Objects.requireNonNull(states.get(sequence));
  }

  /** The value that a reserved number stands for; clients count on beyond a sequence's end. */
  long value(String source, long reserved) throws RefusedSql {
    String sequence = known(source);
    Long value = state(sequence).wrap(reserved);
    if (value == null) {
      throw exhausted(sequence);
    }
    return value;
  }

  private RefusedSql exhausted(String sequence) {
    return Refusals.of(
        dialect == Dialect.H2 ? "90006" : "2200H",
        "sequence " + sequence + " has run out of numbers");
  }

  /** The state in which a sequence gives the first value of a range next. */
  SequenceState startOf(DrawnRange range) throws RefusedSql {
    return state(known(range.source())).at(value(range.source(), range.first()), false);
  }

  /** Takes values; all that are left if there are fewer. Returns the first. */
  private long take(String sequence, int count) throws RefusedSql {
    SequenceState before = state(sequence);
    Long first = before.next();
    if (first == null) {
      throw exhausted(sequence);
    }
    SequenceState after = before.afterDrawing(count);
    states.put(sequence, after == null ? before.exhausted() : after);
    lastTaken = sequence;
    return first;
  }

  @Override
  public SqlReply reserve(SqlCommand.Reserve reserve) {
    if (reserve.count() < 1) {
      return SqlReply.Failed.of("22023", "at least one value must be reserved");
    }
    try {
      String sequence = known(reserve.source());
      return new SqlReply.Reserved(take(sequence, reserve.count()), state(sequence).increment());
    } catch (RefusedSql e) {
      return new SqlReply.Failed(e.failure());
    }
  }

  @Override
  public long draw(String source) throws RefusedSql {
    return take(known(source), 1);
  }

  @Override
  public Runnable mark() {
    Map<String, SequenceState> copy = states();
    return () -> states.putAll(copy);
  }

  /** A committed transaction has called {@code setval}. */
  void set(Map<String, SequenceState> moved) {
    moved.forEach(states::replace);
  }

  /** Whether a sequence goes on as it would have from an earlier state. */
  boolean isStill(String sequence, SequenceState earlier) {
    return states.containsKey(sequence) && state(sequence).continuesLike(earlier);
  }

  /** Takes the sequences over from the engine after the definition at a position of the order. */
  void adopt(Map<String, SequenceState> now, long position) {
    states.keySet().retainAll(now.keySet());
    generations.keySet().retainAll(now.keySet());
    now.forEach((name, state) -> {
      SequenceState before = states.put(name, state);
      if (before == null || !before.continuesLike(state)) {
        generations.put(name, position);
      }
    });
  }

  Sequences copy() {
    Sequences copy = new Sequences(dialect);
    copy.states.putAll(states);
    copy.generations.putAll(generations);
    return copy;
  }

  /**
   * Undoes the definitions since a {@link #copy}. In PostgreSQL, values that were drawn stay drawn.
   */
  void returnTo(Sequences earlier) {
    Sequences now = copy();
    states.keySet().retainAll(earlier.states.keySet());
    generations.keySet().retainAll(earlier.states.keySet());
    generations.putAll(earlier.generations);
    earlier.states.forEach((name, then) -> {
      SequenceState drawn = now.sequenceOf(source(name)) != null ? now.state(name) : then;
      states.put(name, then.at(drawn.value(), drawn.called()).equals(drawn) ? drawn : then);
    });
  }

  void write(ByteWriter out) {
    SequenceState.write(out, states);
    generations.values().forEach(out::i64);
  }

  void read(ByteReader in) throws RefusedException {
    states.putAll(SequenceState.read(in));
    for (String name : states.keySet()) {
      generations.put(name, in.i64());
    }
  }
}
