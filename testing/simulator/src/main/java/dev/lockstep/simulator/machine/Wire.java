package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.Violation;

/** Sends messages through their bytes, as a real network does. */
final class Wire {
  /** Most bytes of a frame between replicas, of which these groups need but a part. */
  private static final int FRAME_BYTES = 2 << 20;

  private final CodecLimits limits;

  /** What was sent last, which often goes to others too, and what arrives of it. */
  private Message last;

  private Message lastCarried;

  Wire(CodecLimits limits) {
    this.limits = limits;
  }

  /**
   * What arrives of a message. Null when a Byzantine sender made something that its receivers
   * refuse to decode; for a correct sender that is a finding.
   */
  Message carry(Message message, boolean correctSender) {
    if (message != last || lastCarried == null) {
      last = message;
      lastCarried = roundTrip(message, correctSender);
    }
    return lastCarried;
  }

  private Message roundTrip(Message message, boolean correctSender) {
    String refused;
    try {
      byte[] bytes = Codec.encode(message);
      if (bytes.length <= FRAME_BYTES) {
        return Codec.decode(bytes, limits);
      }
      refused = bytes.length + " bytes";
    } catch (DecodeException | RuntimeException e) {
      refused = e.toString();
    }
    if (correctSender) {
      throw new Violation(
          "CODEC", "a correct sender's message is refused: " + refused + ": " + message);
    }
    return null;
  }
}
