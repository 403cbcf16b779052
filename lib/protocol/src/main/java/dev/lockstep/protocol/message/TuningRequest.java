package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The operation of a RECONFIGURE that rests on measurements instead of managers' signatures (RULES
 * 44).
 *
 * @param weights by position in the view of the reports
 * @param leader its id; the replicas derive the order of its successors
 */
@NullMarked
public record TuningRequest(List<Integer> weights, int leader, List<LatencyReport> reports) {
  /** The first byte, which is no version of a {@code ViewChange}. */
  private static final int KIND = 0;

  private static final int REPORT_BYTES_LEAST = 40;

  public TuningRequest {
    weights = List.copyOf(weights);
    reports = List.copyOf(reports);
  }

  /** The operation. */
  public Bytes encode() {
    Encoder out = new Encoder(1024).u8(KIND).i32(weights.size());
    weights.forEach(out::i32);
    out.i32(leader).i32(reports.size());
    reports.forEach(report -> report.encodeTo(out));
    return new Bytes(out.toByteArray());
  }

  /** Returns null when these are not the bytes of one. */
  public static @Nullable TuningRequest decodeOrNull(Bytes operation) {
    Decoder in = new Decoder(operation.array(), CodecLimits.DEFAULTS);
    try {
      if (in.u8() != KIND) {
        return null;
      }
      TuningRequest request =
          new TuningRequest(
              in.list(Long.SIZE, 4, "weights", Decoder::i32),
              in.i32(),
              in.list(Long.SIZE, REPORT_BYTES_LEAST, "reports", LatencyReport::decode));
      in.end();
      return request;
    } catch (DecodeException e) {
      return null;
    }
  }
}
