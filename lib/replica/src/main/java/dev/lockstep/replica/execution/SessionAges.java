package dev.lockstep.replica.execution;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.state.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the sessions that are too old for a keyed command with a deadline (RULES 57). A session's
 * id holds the instance that opened it, so a few marks on the order suffice. Immutable.
 *
 * @param marks ascending, and none older than the deadline. Empty until the first key
 */
@NullMarked
record SessionAges(List<Mark> marks) {
  static final SessionAges NONE = new SessionAges(List.of());

  private static final long STEP_MICROS = 10_000_000;
  private static final int MOST_MARKS = (int) (KeyedCommand.DEADLINE_MICROS / STEP_MICROS) + 1;

  /** The reading of the sessions' clock at an instance. */
  record Mark(long instance, long clock) {}

  /** Sessions from before the first key count as opened with it. */
  SessionAges begun(long clock) {
    return marks.isEmpty() ? new SessionAges(List.of(new Mark(0, clock))) : this;
  }

  /** Returns the ages for a batch, before its commands. */
  SessionAges at(long instance, long clock) {
    if (marks.isEmpty() || clock - marks.get(marks.size() - 1).clock < STEP_MICROS) {
      return this;
    }
    List<Mark> next = new ArrayList<>(marks);
    next.add(new Mark(instance, clock));
    // The next mark may come a step and a second later.
    next.removeIf(mark ->
        clock - mark.clock
            > KeyedCommand.DEADLINE_MICROS - STEP_MICROS - DeliveryRule.SESSION_TIME_STEP_MICROS);
    return new SessionAges(List.copyOf(next));
  }

  boolean isTooOld(long session) {
    return SessionId.instance(session) < marks.get(0).instance;
  }

  void encodeTo(Encoder out, long clock) {
    out.i32(marks.size());
    marks.forEach(mark -> out.i64(mark.instance).i64(clock - mark.clock));
  }

  static SessionAges decode(Decoder in, long clock) throws DecodeException {
    return new SessionAges(
        in.list(
            MOST_MARKS, 2 * Long.BYTES, "marks", each -> new Mark(each.i64(), clock - each.i64())));
  }
}
