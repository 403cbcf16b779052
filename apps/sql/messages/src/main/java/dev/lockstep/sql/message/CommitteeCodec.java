package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.CommitteeMessage.End;
import dev.lockstep.sql.message.CommitteeMessage.Header;
import dev.lockstep.sql.message.CommitteeMessage.Inquiry;
import dev.lockstep.sql.message.CommitteeMessage.Listen;
import dev.lockstep.sql.message.CommitteeMessage.Notified;
import dev.lockstep.sql.message.CommitteeMessage.Position;
import dev.lockstep.sql.message.CommitteeMessage.Prepare;
import dev.lockstep.sql.message.CommitteeMessage.Reply;
import dev.lockstep.sql.message.CommitteeMessage.Report;
import dev.lockstep.sql.message.CommitteeMessage.Request;
import dev.lockstep.sql.message.CommitteeMessage.Restore;
import dev.lockstep.sql.message.CommitteeMessage.Rewind;
import dev.lockstep.sql.message.CommitteeMessage.Run;
import dev.lockstep.sql.message.CommitteeMessage.State;
import dev.lockstep.sql.message.CommitteeMessage.Turn;
import dev.lockstep.sql.message.CommitteeMessage.Work;
import org.jspecify.annotations.NullMarked;

/** {@link CommitteeMessage}s as bytes. */
@NullMarked
final class CommitteeCodec {
  private CommitteeCodec() {}

  static byte[] encode(CommitteeMessage message) {
    ByteWriter out = new ByteWriter().u8(CommitteeMessage.FORMAT);
    if (message instanceof Inquiry inquiry) {
      out.u8(0).i64(inquiry.number());
    } else if (message instanceof Report report) {
      report.standing().write(out.u8(1).i64(report.number()));

    } else if (message instanceof Listen listen) {
      out.u8(2).i64(listen.after());
    } else if (message instanceof Notified notified) {
      MessageCodec.writeList(
          out.u8(3).i64(notified.after()), notified.notifications(), (to, each) -> each.write(to));
    } else if (message instanceof Request request) {
      write(out.u8(6), request);
    } else if (message instanceof Reply reply) {
      SessionMessage.Answer answer = reply.answer();
      out.u8(reply.notes().moves().isEmpty() ? 5 : 7)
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
    MessageCodec.writeList(out, request.from().savepoints(), ByteWriter::i32);
    if (request.work() instanceof Run run) {
      run.call().write(out.u8(0).u8(run.turn().ordinal()).i64(run.version()).bytes(run.expected()));
    } else if (request.work() instanceof Restore restore) {
      restore.certificate().write(out.u8(1));
    } else if (request.work() instanceof Rewind rewind) {
      out.u8(2).flag(rewind.mayCommit());
    } else if (request.work() instanceof End end) {
      out.u8(3).flag(end.mayCommit());
    } else if (request.work() instanceof Prepare) {
      out.u8(4);
    }
  }

  static CommitteeMessage decode(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != CommitteeMessage.FORMAT) {
      throw ValueCodec.malformed("This is no message of a committee");
    }
    int kind = in.u8();
    CommitteeMessage message =
        switch (kind) {
          case 0 -> new Inquiry(in.i64());
          case 1 -> new Report(in.i64(), Standing.read(in));
          case 2 -> new Listen(in.i64());
          case 3 -> new Notified(in.i64(), MessageCodec.readList(in, 16, Notification::read));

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
                      MessageCodec.readList(in, 4, ByteReader::i32)),
                  readWork(in));
          case 5, 7 ->
              new Reply(
                  in.constant(State.values()),
                  new SessionMessage.Answer(
                      in.i64(), in.i32(), in.i32(), in.i64(), MessageCodec.readStepResult(in)),
                  Notes.read(in, kind == 7),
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
      case 1 -> new Restore(Certificate.read(in));
      case 2 -> new Rewind(in.flag());
      case 3 -> new End(in.flag());
      case 4 -> new Prepare();
      default -> throw ValueCodec.malformed("There is no work " + kind);
    };
  }
}
