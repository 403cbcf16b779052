package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message.ClientRequest;
import dev.lockstep.protocol.message.Message.Push;
import dev.lockstep.protocol.message.Message.Reply;
import org.jspecify.annotations.NullMarked;

/** The part of the {@link Codec} for requests, replies and pushes. */
@NullMarked
final class ClientCodec {
  private static final Outcome[] OUTCOMES = Outcome.values();

  private ClientCodec() {}

  static void encode(Encoder out, ClientRequest message) {
    Elements.putRequest(out, message.request());
    out.i32(message.replier()).i64(message.answered()).flag(message.again());
  }

  static ClientRequest clientRequest(Decoder in) throws DecodeException {
    return new ClientRequest(Elements.request(in), in.i32(), in.i64(), in.flag());
  }

  static void encode(Encoder out, Reply message) {
    out.i32(message.view())
        .i64(message.session())
        .i64(message.sequence())
        .digest(message.requestDigest())
        .u8(message.outcome().ordinal())
        .digest(message.resultDigest())
        .flag(message.result() != null);
    if (message.result() != null) {
      out.bytes(message.result());
    }
    out.i64(message.instance());
  }

  static Reply reply(Decoder in) throws DecodeException {
    return new Reply(
        in.i32(),
        in.i64(),
        in.i64(),
        in.digest(),
        in.oneOf(OUTCOMES, "outcome"),
        in.digest(),
        in.flag() ? in.bytes(in.limits().resultBytes(), "result") : null,
        in.i64());
  }

  static void encode(Encoder out, Push message) {
    out.i64(message.instance())
        .i32(message.position())
        .i32(message.index())
        .bytes(message.payload());
  }

  static Push push(Decoder in) throws DecodeException {
    return new Push(in.i64(), in.i32(), in.i32(), in.bytes(in.limits().resultBytes(), "push"));
  }
}
