package dev.lockstep.sql.reader.release6.server.version1;

import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.DatabaseBroken;
import dev.lockstep.sql.reader.release6.server.Numbers;
import dev.lockstep.sql.reader.release6.server.determinism.IdSource;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts for sequences and identity columns in place of the engines, which would count in the order
 * in which transactions happen to run. Service thread only.
 */
public final class Counters implements Numbers {
  private static final int RESERVE_MAX = 1000;

  /** A counter of a sequence or an identity column. */
  public record Counter(long base, long increment, long next) {}

  private final Engine engine;
  private final Map<String, Counter> counters;

  public Counters(Engine engine, Map<String, Counter> counters) {
    this.engine = engine;
    this.counters = counters;
  }

  @Override
  public SqlReply reserve(SqlCommand.Reserve reserve) {
    if (reserve.count() < 1 || reserve.count() > RESERVE_MAX) {
      return SqlReply.Failed.of(
          "22023", "1 to " + RESERVE_MAX + " values can be reserved at a time");
    }
    Counter taken = takeOrNull(reserve.source(), reserve.count());
    return taken == null
        ? SqlReply.Failed.of("42P01", "there is no such sequence or identity column")
        : new SqlReply.Reserved(taken.next(), taken.increment());
  }

  /**
   * Takes values out of circulation.
   *
   * @return the state before, of which {@link Counter#next} is the first of them; null if there is
   *     no such sequence
   */
  private Counter takeOrNull(String source, int count) {
    Counter counter = counters.get(source);
    if (counter == null) {
      Engine.Sequence sequence = look(source);
      if (sequence == null) {
        return null;
      }
      counter = new Counter(sequence.base(), sequence.increment(), sequence.base());
    }
    counters.put(
        source,
        new Counter(
            counter.base(), counter.increment(), counter.next() + count * counter.increment()));
    return counter;
  }

  private Engine.Sequence look(String source) {
    IdSource parsed = IdSource.parseOrNull(source);
    if (parsed == null) {
      return null;
    }
    try {
      return engine.sequenceOrNull(parsed.schema(), parsed.name(), parsed.columnOrNull());
    } catch (SQLException e) {
      if (engine.kindOf(e) == Engine.FailureKind.STATEMENT) {
        return null; // any client may name what does not exist
      }
      throw new DatabaseBroken("a sequence cannot be looked up", e);
    }
  }

  /** Definitions may have dropped sequences, or set them to other values. */
  public void forgetChanged() {
    for (Map.Entry<String, Counter> each : new TreeMap<>(counters).entrySet()) {
      Engine.Sequence now = look(each.getKey());
      if (now == null
          || now.base() != each.getValue().base()
          || now.increment() != each.getValue().increment()) {
        counters.remove(each.getKey());
      }
    }
  }

  @Override
  public long draw(String source) throws RefusedSql {
    Counter taken = takeOrNull(source, 1);
    if (taken == null) {
      throw Refusals.noSequence();
    }
    return taken.next();
  }

  @Override
  public Runnable mark() {
    Map<String, Counter> copy = new TreeMap<>(counters);
    return () -> returnTo(copy);
  }

  private void returnTo(Map<String, Counter> copy) {
    counters.clear();
    counters.putAll(copy);
  }
}
