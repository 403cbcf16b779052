package dev.lockstep.config;

import dev.lockstep.crypto.ClientRequest;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** An ordered command that the replica executes for an organisation (RULES 64). */
@NullMarked
public sealed interface GovernanceCommand {
  /** Encodes the command as its kind in one byte, and its fields. */
  byte[] encode();

  /**
   * Revokes a client of the caller's organisation.
   *
   * @param request {@link ClientRequest#proof}, with which no other organisation can certify the
   *     key again; or empty
   */
  record Revoke(ClientId client, Bytes request) implements GovernanceCommand {
    @Override
    public byte[] encode() {
      return new Encoder().u8(0).i64(client.high()).i64(client.low()).bytes(request).toByteArray();
    }
  }

  /** Opens a {@link GroupProposal}. The answer holds it. */
  record Propose(boolean isCommand, Bytes body) implements GovernanceCommand {
    @Override
    public byte[] encode() {
      return new Encoder().u8(1).flag(isCommand).bytes(body).toByteArray();
    }
  }

  /** Adds a manager's signature to a proposal. The answer holds that. */
  record Approve(long number, Bytes key, Bytes signature) implements GovernanceCommand {
    @Override
    public byte[] encode() {
      return new Encoder().u8(2).i64(number).bytes(key).bytes(signature).toByteArray();
    }
  }

  /** Removes a proposal of the caller's organisation. */
  record Withdraw(long number) implements GovernanceCommand {
    @Override
    public byte[] encode() {
      return new Encoder().u8(3).i64(number).toByteArray();
    }
  }

  /** Asks for all proposals. */
  record Show() implements GovernanceCommand {
    @Override
    public byte[] encode() {
      return new Encoder().u8(4).toByteArray();
    }
  }

  /** Reads any bytes that a client has sent. */
  static GovernanceCommand decode(byte[] bytes) throws DecodeException {
    Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
    GovernanceCommand command =
        switch (in.u8()) {
          case 0 ->
              new Revoke(
                  new ClientId(in.i64(), in.i64()),
                  in.bytes(ClientRequest.PROOF_BYTES, "a request"));
          case 1 -> new Propose(in.flag(), in.bytes(GroupProposal.BODY_BYTES, "a proposal"));
          case 2 ->
              new Approve(
                  in.i64(),
                  in.bytes(GroupProposal.KEY_BYTES, "a key"),
                  in.bytes(GroupProposal.KEY_BYTES, "a signature"));
          case 3 -> new Withdraw(in.i64());
          case 4 -> new Show();
          default -> throw in.refuse("unknown command");
        };
    in.end();
    return command;
  }

  /**
   * The reply to a command.
   *
   * @param refusal why nothing has changed; empty if the command succeeded
   */
  record Answer(String refusal, List<GroupProposal> proposals) {
    public byte[] encode() {
      Encoder out = new Encoder().text(refusal).i32(proposals.size());
      proposals.forEach(each -> each.encodeTo(out));
      return out.toByteArray();
    }

    public static Answer decode(byte[] bytes) throws DecodeException {
      Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
      return new Answer(
          in.text(bytes.length, "a refusal"),
          in.list(bytes.length, Long.BYTES, "proposals", GroupProposal::decode));
    }
  }
}
