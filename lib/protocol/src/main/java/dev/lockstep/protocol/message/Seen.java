package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import org.jspecify.annotations.NullMarked;

/**
 * The latest that the sender has seen of the receiver itself, in the receiver's own signed words
 * (RULES 60). A receiver that does not remember them has started from an old copy of its data.
 *
 * @param claim its highest incarnation; 0 if it has claimed none
 * @param view that orders the instance of the vote
 * @param vote its highest ACCEPT; of instance 0 if there is none
 */
@NullMarked
public record Seen(Claim claim, int view, Message.Accept vote) implements Message.Separate {
  static Seen decode(Decoder in) throws DecodeException {
    return new Seen(
        new Claim(in.i32(), in.i64(), Elements.signature(in)),
        in.i32(),
        new Message.Accept(in.i64(), in.i64(), in.digest(), Elements.signature(in)));
  }

  void encodeTo(Encoder out) {
    out.i32(claim.replica()).i64(claim.incarnation()).bytes(claim.signature()).i32(view);
    out.i64(vote.instance()).i64(vote.regency()).digest(vote.digest()).bytes(vote.signature());
  }

  @Override
  public void handle(int from, MessageHandler to) {
    to.onSeen(from, this);
  }
}
