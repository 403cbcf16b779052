package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import org.jspecify.annotations.NullMarked;

/**
 * One step of a leader's lease (RULES 47).
 *
 * @param tenure the leader's random name for all its requests until it releases them
 * @param askedMicros the leader's monotonic clock when it asked; only the leader interprets it
 */
@NullMarked
public record LeaseMessage(Step step, int view, long regency, long tenure, long askedMicros)
    implements Message.Separate {
  /** The order is part of the wire format. */
  public enum Step {
    /** The leader asks for a grant. */
    ASK,
    /** A follower makes no STOPDATA for the length of the view's lease. */
    GRANT,
    /** The leader will not use the grants of this tenure again. */
    RELEASE
  }

  /** The grant that answers this request. */
  public LeaseMessage granted() {
    return new LeaseMessage(Step.GRANT, view, regency, tenure, askedMicros);
  }

  @Override
  public void handle(int from, MessageHandler to) {
    to.onLeaseMessage(from, this);
  }

  void encodeTo(Encoder out) {
    out.u8(step.ordinal()).i32(view).i64(regency).i64(tenure).i64(askedMicros);
  }

  static LeaseMessage decode(Decoder in) throws DecodeException {
    return new LeaseMessage(
        in.oneOf(Step.values(), "step"), in.i32(), in.i64(), in.i64(), in.i64());
  }
}
