package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** The false answers that a Byzantine replica gives to repairs and to questions for vouchers. */
@NullMarked
final class ForgedFrames {
  /** Mark, kind, id and instance. */
  private static final int HEAD_BYTES = 2 + 2 * Long.BYTES;

  private ForgedFrames() {}

  /** Questions and empty answers stay as they are. */
  static byte[] of(byte[] frame, CodecLimits limits, SplittableRandom random) {
    if (frame[1] != 0 || frame.length == HEAD_BYTES) {
      return frame;
    }
    try {
      Decoder in = new Decoder(Arrays.copyOfRange(frame, HEAD_BYTES, frame.length), limits);
      if (RecordCodec.get(in, limits) instanceof Record.Decided good) {
        Encoder out = new Encoder().raw(Arrays.copyOf(frame, HEAD_BYTES));
        RecordCodec.put(out, forged(good, random));
        return out.toByteArray();
      }
    } catch (DecodeException noDecision) {
      // It is a piece or a voucher.
    }
    byte[] forged = frame.clone();
    forged[random.nextInt(HEAD_BYTES, frame.length)]++;
    return forged;
  }

  private static Record.Decided forged(Record.Decided good, SplittableRandom random) {
    Certificate real = good.certificate();
    Batch empty = new Batch(good.batch().header(), List.of());
    return switch (random.nextInt(3)) {
      case 0 -> new Record.Decided(good.batch(), real, List.of());
      case 1 -> new Record.Decided(empty, real, List.of());
      default ->
          new Record.Decided(
              empty,
              new Certificate(real.instance(), real.regency(), empty.digest(), real.votes()),
              List.of());
    };
  }
}
