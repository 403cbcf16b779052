package dev.lockstep.replica.access;

import dev.lockstep.config.GroupProposal;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The organisations' revocations and proposals (RULES 64). Replicated state. Immutable.
 *
 * <pre>
 * host part   unless all is empty: u8 4, revocations, i64 last number, proposal*; then the rest
 * </pre>
 *
 * @param lastNumber that of the newest proposal that was ever made
 * @param proposals ascending by number; some may have lapsed
 */
@NullMarked
public record GovernanceState(
    Revocations revocations, long lastNumber, List<GroupProposal> proposals) {
  static final GovernanceState EMPTY = new GovernanceState(Revocations.NONE, 0, List.of());

  /** The first bytes 1 to 3 belong to what follows it. */
  private static final int MARK = 4;

  /** The state that a host part holds, and the bytes that follow. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Read(GovernanceState state, byte[] rest) {}

  /** Reads a checkpoint's host part, which a faulty replica may have made up. */
  public static Read in(byte[] hostPart) throws DecodeException {
    if (hostPart.length == 0 || hostPart[0] != MARK) {
      return new Read(EMPTY, hostPart);
    }
    Decoder in = new Decoder(hostPart, CodecLimits.DEFAULTS);
    in.u8();
    GovernanceState state =
        new GovernanceState(
            Revocations.decode(in),
            in.i64(),
            in.list(hostPart.length, Long.BYTES, "proposals", GroupProposal::decode));
    return new Read(state, Arrays.copyOfRange(hostPart, in.position(), hostPart.length));
  }

  /** The host part with this state before the rest. */
  byte[] before(byte[] rest) {
    if (equals(EMPTY)) {
      return rest;
    }
    Encoder out = new Encoder().u8(MARK);
    revocations.encodeTo(out);
    out.i64(lastNumber).i32(proposals.size());
    proposals.forEach(each -> each.encodeTo(out));
    return out.raw(rest).toByteArray();
  }
}
