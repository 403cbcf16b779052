package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.HostPart;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The decided views in the head of a checkpoint. Only a group with managers stores them. */
@NullMarked
public final class CheckpointViews {
  /** Position among the parts of a head: after the sessions and the checkpoint schedule. */
  private static final int PART = 2;

  private static final int VERSION = 1;
  private static final int MOST = 1 << 16;
  private static final int VIEW_LEAST = 64;

  private CheckpointViews() {}

  /** The view that ordered the last instance of a checkpoint, by the checkpoint's own word. */
  public static View last(Bytes head, View first) throws LogException {
    CheckpointHead decoded = decode(head, first);
    return HostPart.without(decoded.parts()).size() <= PART + 1
        ? first
        : views(decoded).stream()
            .filter(view -> view.firstInstance() <= decoded.instance())
            .reduce(first, (earlier, later) -> later);
  }

  /** Whether every view that ordered an instance of the checkpoint is a proven one. */
  static boolean areProven(Bytes head, ProvenViews proven) throws LogException {
    CheckpointHead decoded = withViewsOrNull(head, proven);
    if (decoded == null) {
      return true;
    }
    return views(decoded).stream()
        .filter(view -> view.firstInstance() <= decoded.instance())
        .allMatch(view -> view.equals(proven.at(view.firstInstance())));
  }

  /**
   * The view of a restore counts as decided W instances before it begins (RULES 35). A checkpoint
   * that was taken within those instances gets it here, in place of a view that was pending.
   */
  static Bytes withRestoredView(Bytes head, ProvenViews proven) throws LogException {
    CheckpointHead decoded = withViewsOrNull(head, proven);
    if (decoded == null) {
      return head;
    }
    int next = proven.at(decoded.instance()).id() + 1;
    View restored = proven.domains().restoredView(next);
    if (restored == null || restored.firstInstance() > decoded.instance() + restored.window()) {
      return head;
    }
    Encoder out = new Encoder(1024).u8(VERSION).i64(decoded.instance()).i32(next + 1);
    views(decoded).subList(0, next).forEach(view -> view.encodeTo(out));
    restored.encodeTo(out);
    List<Bytes> parts = new ArrayList<>(decoded.parts());
    parts.set(PART, new Bytes(out.toByteArray()));
    return new CheckpointHead(decoded.instance(), decoded.headers(), decoded.certificates(), parts)
        .encode();
  }

  private static @Nullable CheckpointHead withViewsOrNull(Bytes head, ProvenViews proven)
      throws LogException {
    if (proven.newest().managers().needed() == 0) {
      return null;
    }
    CheckpointHead decoded = decode(head, proven.first());
    return ViewHistory.isStoredAt(
            decoded.instance(), proven.first(), proven.domains()::restoredView)
        ? decoded
        : null;
  }

  private static CheckpointHead decode(Bytes head, View first) throws LogException {
    try {
      return CheckpointHead.decode(head, first.codecLimits());
    } catch (DecodeException e) {
      throw new LogException("a checkpoint cannot be read: " + e.getMessage(), e);
    }
  }

  private static List<View> views(CheckpointHead head) throws LogException {
    try {
      if (HostPart.without(head.parts()).size() <= PART + 1) {
        throw new DecodeException("it holds no views");
      }
      Decoder in = new Decoder(head.parts().get(PART).array(), CodecLimits.DEFAULTS);
      if (in.u8() != VERSION) {
        throw in.refuse("unknown version of a history of views");
      }
      in.i64();
      return in.list(MOST, VIEW_LEAST, "views", View::decode);
    } catch (DecodeException e) {
      throw new LogException(
          "the checkpoint at instance " + head.instance() + " cannot be read: " + e.getMessage(),
          e);
    }
  }
}
