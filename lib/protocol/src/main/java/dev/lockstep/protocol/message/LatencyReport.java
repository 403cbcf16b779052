package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a member has measured (RULES 44). Lists and masks go by positions in the view.
 *
 * @param timeMicros its wall clock
 * @param regency the one that it has installed
 * @param roundTripMicros 0 to itself and within a local network, or {@link #UNREACHABLE}
 * @param objections the leaders that it has suspected in the last hour
 * @param signature over {@link #statement}; empty in crash mode
 */
@NullMarked
public record LatencyReport(
    int replica,
    int view,
    long timeMicros,
    long regency,
    List<Integer> roundTripMicros,
    long objections,
    Bytes signature)
    implements Message.ToClient {
  /** The question that asks for a report. Older replicas answer it with views only. */
  public static final Message.FetchViews QUESTION = new Message.FetchViews(Integer.MAX_VALUE);

  /** The round trip to a member that does not answer. */
  public static final int UNREACHABLE = -1;

  public LatencyReport {
    roundTripMicros = List.copyOf(roundTripMicros);
  }

  /** The bytes that are signed. */
  public byte[] statement(Digest cluster) {
    return content(new Encoder(256).label("LOCKSTEP-LATENCIES").digest(cluster)).toByteArray();
  }

  /** The same with its signature. */
  public LatencyReport signed(Bytes made) {
    return new LatencyReport(replica, view, timeMicros, regency, roundTripMicros, objections, made);
  }

  /** Whether it has the form of a report by a member of this view. */
  public boolean isOf(View known) {
    return view == known.id() && known.contains(replica) && roundTripMicros.size() == known.size();
  }

  private Encoder content(Encoder out) {
    out.i32(replica).i32(view).i64(timeMicros).i64(regency).i32(roundTripMicros.size());
    roundTripMicros.forEach(out::i32);
    return out.i64(objections);
  }

  void encodeTo(Encoder out) {
    content(out).bytes(signature);
  }

  static LatencyReport decode(Decoder in) throws DecodeException {
    return new LatencyReport(
        in.i32(),
        in.i32(),
        in.i64(),
        in.i64(),
        in.list(Long.SIZE, 4, "round trips", Decoder::i32),
        in.i64(),
        Elements.signature(in));
  }
}
