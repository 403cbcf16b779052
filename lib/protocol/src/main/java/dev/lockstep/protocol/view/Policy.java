package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import org.jspecify.annotations.NullMarked;

/**
 * The options of a group for wide-area networks. They are part of the view, so all replicas and
 * clients agree on them. Release 1e4b0723 knows only {@link #DEFAULT}.
 *
 * @param replies what completes an ordered command
 * @param deposesSlowLeader whether members replace a leader that is slower than they expect (RULES
 *     43)
 * @param termMicros how long a leader may lead; 0 for as long as it works (RULES 43)
 * @param tuning whether any client may permute the weights and the leader order, if measurements
 *     show a gain (RULES 44)
 * @param tunedUntilMicros the ordered time at which the budget for such changes is full again
 */
@NullMarked
public record Policy(
    Replies replies,
    boolean deposesSlowLeader,
    long termMicros,
    boolean tuning,
    long tunedUntilMicros) {
  /** Everything is off. */
  public static final Policy DEFAULT = new Policy(Replies.QUORUM, false, 0, false, 0);

  /**
   * A change of leader takes several message delays, so much shorter terms would do little else.
   */
  private static final long MIN_TERM_MICROS = 1_000_000;

  private static final long MAX_TERM_MICROS = 86_400_000_000L;

  /** Refuses values that make no sense, with a sentence that says which. */
  public Policy {
    if (termMicros != 0 && (termMicros < MIN_TERM_MICROS || termMicros > MAX_TERM_MICROS)) {
      throw new IllegalArgumentException("a term is 1 s to 24 h, or 0 for none");
    }
    if (tuning && !deposesSlowLeader) {
      throw new IllegalArgumentException(
          "tuning can make a Byzantine member the leader, so slow leaders must be deposed");
    }
    if (tuning && termMicros != 0) {
      throw new IllegalArgumentException(
          "tuning chooses the leader, so it cannot be combined with a term");
    }
  }

  /** What a client waits for after an ordered command. Each value includes the one before. */
  public enum Replies {
    /** A vote quorum of equal replies. */
    QUORUM,
    /** f+1 equal replies, or one in crash mode (RULES 29). */
    EARLY,
    /** A vote quorum of tentative replies, in Byzantine mode (RULES 42). */
    TENTATIVE
  }

  /** The same with another rule for replies. */
  public Policy withReplies(Replies other) {
    return new Policy(other, deposesSlowLeader, termMicros, tuning, tunedUntilMicros);
  }

  /** The same with other rules for replacing leaders. */
  public Policy withLeaders(boolean deposesSlow, long term) {
    return new Policy(replies, deposesSlow, term, tuning, tunedUntilMicros);
  }

  /** The same with tuning on or off, and with a full budget. Tuning also deposes slow leaders. */
  public Policy withTuning(boolean on) {
    return new Policy(replies, deposesSlowLeader || on, termMicros, on, 0);
  }

  /** The same with the budget for tuning spent until then. */
  public Policy tunedUntil(long micros) {
    return new Policy(replies, deposesSlowLeader, termMicros, tuning, micros);
  }

  void encodeTo(Encoder out) {
    out.u8(replies.ordinal())
        .flag(deposesSlowLeader)
        .i64(termMicros)
        .flag(tuning)
        .i64(tunedUntilMicros);
  }

  static Policy decode(Decoder in) throws DecodeException {
    try {
      return new Policy(
          in.oneOf(Replies.values(), "replies"), in.flag(), in.i64(), in.flag(), in.i64());
    } catch (IllegalArgumentException e) {
      throw in.refuse(String.valueOf(e.getMessage()));
    }
  }
}
