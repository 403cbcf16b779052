package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;

/** Offers true checkpoints without the view that is pending in them. */
public final class OmittedView extends OtherState {
  private final boolean all;

  public OmittedView() {
    this(false);
  }

  /** With {@code all}, every view but the first is left out. */
  public OmittedView(boolean all) {
    super("omitted-view");
    this.all = all;
  }

  @Override
  protected byte[] state(byte[] truth, long instance) {
    try {
      Decoder in = new Decoder(truth, CodecLimits.DEFAULTS);
      in.u8();
      in.i64();
      List<Digest> headers = in.list(1024, Digest.BYTES, "headers", Decoder::digest);
      List<Bytes> parts = new ArrayList<>();
      while (in.remaining() > 0) {
        parts.add(in.bytes(CheckpointHead.STATE_BYTES, "part"));
      }
      Decoder history = new Decoder(parts.get(2).array(), CodecLimits.DEFAULTS);
      Encoder out = new Encoder(1024).u8(history.u8()).i64(history.i64());
      List<View> views = new ArrayList<>(history.list(1024, 1, "views", View::decode));
      views.removeIf(view -> view.firstInstance() > instance || (all && view.id() > 0));
      out.i32(views.size());
      views.forEach(view -> view.encodeTo(out));
      parts.set(2, new Bytes(out.toByteArray()));
      return new CheckpointHead(instance, headers, List.of(), parts).state().array();
    } catch (DecodeException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected byte[] content(byte[] truth, long instance, int pieceBytes) {
    return truth;
  }
}
