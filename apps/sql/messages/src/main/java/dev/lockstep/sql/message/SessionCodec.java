package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SessionMessage.Digest;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Inquiry;
import dev.lockstep.sql.message.SessionMessage.Listen;
import dev.lockstep.sql.message.SessionMessage.Notified;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionMessage.Prepare;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Report;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Rewind;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SessionMessage.Work;
import org.jspecify.annotations.NullMarked;

/** {@link SessionMessage}s as bytes. */
@NullMarked
final class SessionCodec {
  private SessionCodec() {}

  static byte[] encode(SessionMessage message) {
    ByteWriter out = new ByteWriter().u8(SessionMessage.FORMAT);
    if (message instanceof Inquiry inquiry) {
      out.u8(0).i64(inquiry.number());
    } else if (message instanceof Report report) {
      report.standing().write(out.u8(1).i64(report.number()));

    } else if (message instanceof Listen listen) {
      out.u8(2).i64(listen.after());
    } else if (message instanceof Notified notified) {
      MessageCodec.writeList(
          out.u8(3).i64(notified.after()), notified.notifications(), (to, each) -> each.write(to));
    } else if (message instanceof Digest digest) {
      out.u8(4).i64(digest.position()).text(digest.report()).bytes(digest.signature());
    } else if (message instanceof Request request) {
      write(out.u8(6), request);
    } else if (message instanceof Reply reply) {
      SessionMessage.Answer answer = reply.answer();
      out.u8(5)
          .u8(reply.state().ordinal())
          .i64(answer.transaction())
          .i32(answer.attempt())
          .i32(answer.index())
          .i64(answer.version());
      MessageCodec.writeStepResult(out, answer.result());
      reply.notes().write(out);
      reply.endorsement().write(out);
    }
    return out.toByteArray();
  }

  private static void write(ByteWriter out, Request request) {
    Header header = request.header();
    out.i64(header.transaction())
        .u8(header.isolation().ordinal())
        .flag(header.isReadOnly())
        .flag(header.isAlone());
    out.i64(header.snapshot()).i64(header.timeMicros()).i64(header.seed()).i64(header.origin());
    out.i32(request.attempt()).i32(request.from().count()).bytes(request.from().digest());
    out.i32(request.from().call());
    MessageCodec.writeList(out, request.from().savepoints(), ByteWriter::i32);
    if (request.work() instanceof Run run) {
      run.call().write(out.u8(0).u8(run.turn().ordinal()).i64(run.version()).bytes(run.expected()));

    } else if (request.work() instanceof Rewind rewind) {
      out.u8(2).flag(rewind.mayCommit());
    } else if (request.work() instanceof End end) {
      out.u8(3).flag(end.mayCommit());
    } else if (request.work() instanceof Prepare) {
      out.u8(1);
    }
  }

  static SessionMessage decode(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != SessionMessage.FORMAT) {
      throw ValueCodec.malformed("This is no message of a session");
    }
    int kind = in.u8();
    SessionMessage message =
        switch (kind) {
          case 0 -> new Inquiry(in.i64());
          case 1 -> new Report(in.i64(), Standing.read(in));
          case 2 -> new Listen(in.i64());
          case 3 -> new Notified(in.i64(), MessageCodec.readList(in, 16, Notification::read));

          case 4 ->
              new Digest(
                  in.i64(),
                  in.string(ValueCodec.VALUE_BYTES_MAX),
                  in.bytes(Endorsement.SIGNATURE_BYTES_MAX));
          case 6 ->
              new Request(
                  new Header(
                      in.i64(),
                      in.constant(Isolation.values()),
                      in.flag(),
                      in.flag(),
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      in.i64()),
                  in.i32(),
                  new Position(
                      in.i32(),
                      in.bytes(ResultHash.BYTES),
                      in.i32(),
                      MessageCodec.readList(in, 4, ByteReader::i32)),
                  readWork(in));
          case 5 ->
              new Reply(
                  in.constant(State.values()),
                  new SessionMessage.Answer(
                      in.i64(), in.i32(), in.i32(), in.i64(), MessageCodec.readStepResult(in)),
                  Notes.read(in),
                  Endorsement.read(in));
          default -> throw ValueCodec.malformed("There is no message " + kind);
        };
    in.end();
    return message;
  }

  private static Work readWork(ByteReader in) throws RefusedException {
    int kind = in.u8();
    return switch (kind) {
      case 0 ->
          new Run(in.constant(Turn.values()), in.i64(), in.bytes(ResultHash.BYTES), Call.read(in));
      case 1 -> new Prepare();
      case 2 -> new Rewind(in.flag());
      case 3 -> new End(in.flag());

      default -> throw ValueCodec.malformed("There is no work " + kind);
    };
  }
}
