package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** What the group answers to a {@link SqlCommand}. */
public sealed interface SqlReply {

  /** There is no room for a {@link SqlCommand.Part} just now: begin again soon. */
  record Deferred() implements SqlReply {}

  /** The transaction is committed, and is the one with this number. */
  record Committed(long version) implements SqlReply {}

  /** It was not done, or rolled back. */
  record Failed(SqlFailure failure) implements SqlReply {
    /** For a reason of the group's own, which has no code of an engine. */
    public static Failed of(String sqlState, String message) {
      return new Failed(new SqlFailure(sqlState, 0, message));
    }
  }

  /** The rows of {@link SqlCommand.ListSequences}. */
  record Result(StepResult result) implements SqlReply {}

  /**
   * The first of the values that were reserved, and what the next one is greater by.
   *
   * @param lease the position in the order since which only this holder has moved the sequence
   * @param position of this reservation
   */
  record Reserved(long first, long increment, long lease, long position) implements SqlReply {}

  /** What the engine says of itself; sorted. */
  record PropertiesAre(Map<String, Object> values) implements SqlReply {
    /** The {@link Isolation} of JDBC's and {@code SqlSession}'s transactions that name none. */
    public static final String SESSION_ISOLATION = "sessionIsolation";

    /** The same for the clients of a front. */
    public static final String FRONT_ISOLATION = "frontIsolation";

    public PropertiesAre {
      values = new TreeMap<>(values);
    }
  }

  /** Digests of the database at this position are on their way. */
  record Verifying(long position) implements SqlReply {}

  /** Where a {@link SqlCommand.Pin} was ordered. */
  record Pinned(Standing standing) implements SqlReply {}

  /** It is done. */
  record Done() implements SqlReply {}

  /** A replica's database does not work, and the replica says nothing else until it does. */
  record Broken(int replica) implements SqlReply {}

  /** Its bytes. */
  default byte[] encode() {
    ByteWriter out = new ByteWriter().u8(SqlCommand.FORMAT);
    if (this instanceof Deferred) {
      out.u8(1);
    } else if (this instanceof Committed committed) {
      out.u8(2).i64(committed.version);
    } else if (this instanceof Failed failed) {
      MessageCodec.writeFailure(out.u8(3), failed.failure);
    } else if (this instanceof Result result) {
      MessageCodec.writeStepResult(out.u8(4), result.result);
    } else if (this instanceof Reserved reserved) {
      out.u8(5)
          .i64(reserved.first)
          .i64(reserved.increment)
          .i64(reserved.lease)
          .i64(reserved.position);

    } else if (this instanceof PropertiesAre properties) {
      MessageCodec.writeList(
          out.u8(8),
          List.copyOf(properties.values.entrySet()),
          (to, entry) -> ValueCodec.write(to.text(entry.getKey()), entry.getValue()));
    } else if (this instanceof Verifying verifying) {
      out.u8(9).i64(verifying.position);
    } else if (this instanceof Pinned pinned) {
      pinned.standing.write(out.u8(12));

    } else if (this instanceof Broken broken) {
      out.u8(11).i32(broken.replica);
    } else {
      out.u8(10);
    }
    return out.toByteArray();
  }

  /**
   * Reads a reply from bytes that may be anything.
   *
   * @throws RefusedException with a sentence if they are none
   */
  static SqlReply decode(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != SqlCommand.FORMAT) {
      throw ValueCodec.malformed("This is no reply of a replicated database");
    }
    int kind = in.u8();
    SqlReply reply =
        switch (kind) {
          case 1 -> new Deferred();
          case 2 -> new Committed(in.i64());
          case 3 -> new Failed(MessageCodec.readFailure(in));
          case 4 -> new Result(MessageCodec.readStepResult(in));
          case 5 -> new Reserved(in.i64(), in.i64(), in.i64(), in.i64());

          case 8 -> new PropertiesAre(properties(in));
          case 9 -> new Verifying(in.i64());
          case 10 -> new Done();
          case 11 -> new Broken(in.i32());
          case 12 -> new Pinned(Standing.read(in));

          default -> throw ValueCodec.malformed("There is no reply " + kind);
        };
    in.end();
    return reply;
  }

  private static Map<String, Object> properties(ByteReader in) throws RefusedException {
    int count = in.count(5);
    Map<String, Object> values = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      String name = MessageCodec.name(in);
      values.put(name, ValueCodec.read(in));
    }
    return values;
  }

  /**
   * Whether two replies say the same: texts of failures and the order of rows that have none do not
   * count. Bytes that are no reply say the same as nothing.
   */
  static boolean isSame(byte[] one, byte[] other) {
    if (Arrays.equals(one, other)) {
      return true;
    }
    try {
      return decode(one).isSameAs(decode(other));
    } catch (RefusedException e) {
      return false;
    }
  }

  private boolean isSameAs(SqlReply other) {
    if (this instanceof Failed one && other instanceof Failed two) {
      return one.failure.sqlState().equals(two.failure.sqlState());
    }
    if (this instanceof Result one && other instanceof Result two) {
      return Arrays.equals(ResultHash.of(one.result), ResultHash.of(two.result));
    }
    return Objects.equals(this, other);
  }
}
