package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Reference;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the delivery of a batch did: the same at every replica.
 *
 * @param timeMicros ordered time of the instance (RULES 7)
 * @param effects one for each reference, in order
 * @param ended sessions that expired at the start of this instance, longest idle first, then those
 *     that were closed, in order
 * @param trimmed live sessions of which only the last request is remembered from here on
 */
public record Effects(
    long instance, long timeMicros, List<Effect> effects, List<Long> ended, List<Long> trimmed) {
  public Effects {
    effects = List.copyOf(effects);
    ended = List.copyOf(ended);
    trimmed = List.copyOf(trimmed);
  }

  /** Sessions whose held replies may be released by something else than their commands. */
  public Set<Long> disturbed() {
    Set<Long> sessions = new TreeSet<>();
    for (Effect effect : effects) {
      if (effect.closed != 0) {
        sessions.add(effect.closed);
      } else if (effect.verdict == Verdict.DONE) {
        sessions.add(effect.session);
      }
    }
    return sessions;
  }

  /** How many references came to this. */
  public int count(Verdict verdict) {
    int count = 0;
    for (Effect effect : effects) {
      count += effect.verdict == verdict ? 1 : 0;
    }
    return count;
  }

  /**
   * What became of one reference.
   *
   * @param index its position in the batch
   * @param session the session that it concerns; for OPENED the one that the client has now; 0 for
   *     an OPEN that got none
   * @param closed the older session that this OPEN closed, or 0
   * @param closedLastExecuted last sequence executed in {@code closed}, or -1 without one
   * @param open the decoded operation when the verdict is OPENED, else null
   * @param result what a {@link SystemOperation} returned when the verdict is DONE, else null
   * @param endorsement that of the session when the verdict is EXECUTE, else empty
   */
  public record Effect(
      int index,
      Reference reference,
      Verdict verdict,
      long session,
      long closed,
      long closedLastExecuted,
      OpenSession open,
      Bytes result,
      Bytes endorsement) {
    /** Without an endorsement. */
    public Effect(
        int index,
        Reference reference,
        Verdict verdict,
        long session,
        long closed,
        long closedLastExecuted,
        OpenSession open,
        Bytes result) {
      this(
          index,
          reference,
          verdict,
          session,
          closed,
          closedLastExecuted,
          open,
          result,
          Bytes.EMPTY);
    }

    static Effect execute(int index, Reference reference, Bytes endorsement) {
      return new Effect(
          index, reference, Verdict.EXECUTE, reference.session(), 0, -1, null, null, endorsement);
    }

    static Effect of(int index, Reference reference, Verdict verdict) {
      return new Effect(index, reference, verdict, reference.session(), 0, -1, null, null);
    }

    static Effect done(int index, Reference reference, Bytes result) {
      return new Effect(index, reference, Verdict.DONE, reference.session(), 0, -1, null, result);
    }
  }
}
