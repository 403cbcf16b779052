package dev.lockstep.config;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Names;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A proposal that the group keeps for its managers (RULES 64).
 *
 * @param organisation has made it; empty in a group without organisations
 * @param generation the group's name when it was made; a restore makes it void
 * @param view the number of the view that it changes, or {@link #COMMAND}
 * @param body a view change as a request without signatures, or a managers' command's statement
 * @param isApproved whether enough managers have signed it
 */
@NullMarked
public record GroupProposal(
    long number,
    String organisation,
    long timeMicros,
    Digest generation,
    int view,
    Bytes body,
    List<Signature> signatures,
    boolean isApproved) {
  /** The value that a managers' command has in place of a view's number. */
  public static final int COMMAND = -1;

  /** How long a proposal stays open. */
  public static final long OPEN_MICROS = 14 * 86_400_000_000L;

  /** The most open proposals of one organisation. */
  public static final int MOST_OPEN = 8;

  /** The largest body. */
  public static final int BODY_BYTES = 96 << 10;

  static final int KEY_BYTES = 64;

  /** The most signatures: of the present managers, and of the managers that a change names. */
  private static final int SIGNATURES = 128;

  /**
   * A manager's approval.
   *
   * @param timeMicros when the group took it
   */
  public record Signature(Bytes key, Bytes bytes, long timeMicros) {}

  public GroupProposal {
    signatures = List.copyOf(signatures);
  }

  public boolean isCommand() {
    return view == COMMAND;
  }

  public GroupProposal signed(List<Signature> all, boolean isEnough) {
    return new GroupProposal(
        number, organisation, timeMicros, generation, view, body, all, isEnough);
  }

  public void encodeTo(Encoder out) {
    out.i64(number).text(organisation).i64(timeMicros).digest(generation).i32(view).bytes(body);
    out.i32(signatures.size());
    signatures.forEach(each -> out.bytes(each.key).bytes(each.bytes).i64(each.timeMicros));
    out.flag(isApproved);
  }

  public static GroupProposal decode(Decoder in) throws DecodeException {
    return new GroupProposal(
        in.i64(),
        in.text(Names.BYTES, "an organisation"),
        in.i64(),
        in.digest(),
        in.i32(),
        in.bytes(BODY_BYTES, "a proposal"),
        in.list(
            SIGNATURES,
            Long.BYTES,
            "signatures",
            each ->
                new Signature(
                    each.bytes(KEY_BYTES, "a key"),
                    each.bytes(KEY_BYTES, "a signature"),
                    each.i64())),
        in.flag());
  }
}
