package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the group orders. A transaction is named by its client and a number that the client drew at
 * random, so that programs which share an identity do not meet.
 */
public sealed interface SqlCommand {
  /** Names the service and the version of its commands. */
  int FORMAT = 0x61;

  /** The right to change the schema. */
  String DEFINE = "define";

  /**
   * Asks for statements that set sequences; see {@link ExportRequest}. The answer is {@link
   * SqlReply.Result}.
   *
   * @param raisedBy 0 for the present positions of all
   */
  record ListSequences(int raisedBy) implements SqlCommand {}

  /**
   * Takes values of a sequence or an identity column out of circulation.
   *
   * @param holder tells the programs apart that reserve; see {@link DrawnId#isAhead}
   */
  record Reserve(String source, int count, long holder) implements SqlCommand {}

  /** Asks what the engine says of itself. Usually not ordered. */
  record Properties() implements SqlCommand {}

  /** Every replica is to tell the digest of its database as it is here. */
  record Verify() implements SqlCommand {}

  /**
   * Proves what the databases were at an earlier {@link Verify}; who has another one is repaired.
   *
   * @param position of that command
   * @param report that was signed
   * @param signatures of f+1 replicas at least, by replica
   */
  record Repair(long position, String report, Map<Integer, byte[]> signatures)
      implements SqlCommand {
    public Repair {
      signatures = Map.copyOf(signatures);
    }
  }

  /**
   * Something is done with an advisory lock. The answer is {@link SqlReply.Done}, or a failure.
   *
   * @param holder which session of the client it is
   */
  record Lock(Action action, long key, long holder) implements SqlCommand {
    /** For so long after it was taken or kept nobody else gets it, by the group's time. */
    public static final long LEASE_MICROS = 30_000_000;

    /** The SQLState that says: this holder does not have the lock. */
    public static final String NOT_HELD = "55P03";

    /** What is done. */
    public enum Action {
      TAKE,
      /** Fails if somebody else has had it meanwhile. */
      KEEP,
      GIVE_UP
    }
  }

  /**
   * Names a point of the order for a transaction, and changes no state. The answer is {@link
   * SqlReply.Pinned}.
   *
   * @param attempt {@link #SNAPSHOT}, {@link #NOTHING}, or that of a request which begins here
   */
  record Pin(long transaction, int attempt) implements SqlCommand {
    /** Each replica takes the transaction's snapshot here. */
    public static final int SNAPSHOT = 0;

    public static final int NOTHING = -1;
  }

  /**
   * Commits the effects of a transaction. The answer is {@link SqlReply.Committed}, or a failure.
   *
   * @param tables all that it has used, if it is serializable
   * @param defines whether it changes the schema, which needs a right of its own
   */
  record Publish(Certificate certificate, List<String> tables, boolean defines)
      implements SqlCommand {
    public Publish {
      tables = List.copyOf(tables);
    }
  }

  /**
   * Carries some of the bytes of a {@link Publish} that one command cannot hold. The last part is
   * answered like that, and any other with {@link SqlReply.Done}. After {@link SqlReply.Deferred},
   * all parts must be sent again.
   *
   * @param total the number of bytes in all parts
   * @param defines as in the whole
   */
  record Part(long transaction, int offset, int total, byte[] bytes, boolean defines)
      implements SqlCommand {}

  /** Asks for a committee without this replica. The answer is {@link SqlReply.Done}. */
  record Replace(int replica) implements SqlCommand {}

  /** Like its {@link Lock}, but others may hold the key in this way too. */
  record SharedLock(Lock lock) implements SqlCommand {}

  /**
   * Records the locale of all databases, unless the group has one. As a question it is answered
   * with {@link SqlReply.Done} if it has.
   *
   * @param signatures by replica, over {@link #statement}
   */
  record RecordLocale(byte[] digest, Map<Integer, byte[]> signatures) implements SqlCommand {
    /**
     * The length of the direct query that a replica answers with its digest, followed by its
     * signature.
     */
    public static final int QUERY_BYTES = 1;

    public RecordLocale {
      signatures = Map.copyOf(signatures);
    }

    /** What a replica signs to say that its database's locale has this digest. */
    public static byte[] statement(byte[] cluster, byte[] digest) {
      return new ByteWriter()
          .text("LOCKSTEP-SQL-LOCALE")
          .bytes(cluster)
          .bytes(digest)
          .toByteArray();
    }
  }

  /**
   * Moves the database of an earlier release into this one's PostgreSQL. The answer is {@link
   * SqlReply.Done}, or a failure after which nothing has changed.
   *
   * @param replacements by the name of an object, the statements that make it
   */
  record Migrate(RecordLocale locale, Map<String, List<String>> replacements)
      implements SqlCommand {
    /** The SQLState of all other commands until then. */
    public static final String PENDING = "55L01";

    public Migrate {
      replacements = new TreeMap<>(replacements);
    }
  }

  /**
   * Moves sequences for good, whatever becomes of the transaction. The answer is {@link
   * SqlReply.Done}, or a conflict if one of them has moved meanwhile.
   */
  record MoveSequences(List<SequenceMove> moves) implements SqlCommand {
    public MoveSequences {
      moves = List.copyOf(moves);
    }
  }

  /** Its bytes. */
  default byte[] encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    if (this instanceof RecordLocale locale) {
      writeSignatures(out.u8(33).bytes(locale.digest), locale.signatures);
    } else if (this instanceof Migrate migrate) {
      writeSignatures(out.u8(34).bytes(migrate.locale.digest), migrate.locale.signatures);
      out.i32(migrate.replacements.size());
      migrate.replacements.forEach((name, statements) ->
          MessageCodec.writeList(out.text(name), statements, ByteWriter::text));
    } else if (this instanceof MoveSequences move) {
      SequenceMove.write(out.u8(47), move.moves);

    } else if (this instanceof Pin pin) {
      out.u8(41).i64(pin.transaction).i32(pin.attempt);
    } else if (this instanceof Publish publish) {
      publish.certificate.write(out.u8(42));
      MessageCodec.writeList(out, publish.tables, ByteWriter::text);
      out.flag(publish.defines);
    } else if (this instanceof Part part) {
      out.u8(45)
          .i64(part.transaction)
          .i32(part.offset)
          .i32(part.total)
          .bytes(part.bytes)
          .flag(part.defines);
    } else if (this instanceof Replace replace) {
      out.u8(43).i32(replace.replica);
    } else if (this instanceof SharedLock shared) {
      out.u8(44).u8(shared.lock.action.ordinal()).i64(shared.lock.key).i64(shared.lock.holder);

    } else if (this instanceof ListSequences list) {
      out.u8(3).i32(list.raisedBy);
    } else if (this instanceof Reserve reserve) {
      out.u8(4).text(reserve.source).i32(reserve.count).i64(reserve.holder);

    } else if (this instanceof Properties) {
      out.u8(7);
    } else if (this instanceof Verify) {
      out.u8(8);
    } else if (this instanceof Repair repair) {
      out.u8(9).i64(repair.position).text(repair.report);
      writeSignatures(out, repair.signatures);
    } else if (this instanceof Lock lock) {
      out.u8(10).u8(lock.action.ordinal()).i64(lock.key).i64(lock.holder);
    }
    return out.toByteArray();
  }

  private static void writeSignatures(ByteWriter out, Map<Integer, byte[]> signatures) {
    MessageCodec.writeList(
        out,
        signatures.keySet().stream().sorted().toList(),
        (to, replica) -> to.i32(replica).bytes(signatures.get(replica)));
  }

  /**
   * Reads a command from bytes that may be anything.
   *
   * @throws RefusedException with a sentence if they are no command
   */
  static SqlCommand decode(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != FORMAT) {
      throw ValueCodec.malformed("This is no command of a replicated database");
    }
    int kind = in.u8();
    SqlCommand command =
        switch (kind) {
          case 3 -> new ListSequences(in.i32());
          case 4 -> new Reserve(MessageCodec.name(in), in.i32(), in.i64());

          case 7 -> new Properties();
          case 8 -> new Verify();
          case 9 -> new Repair(in.i64(), in.string(MessageCodec.SQL_BYTES_MAX), signatures(in));
          case 10 -> new Lock(action(Lock.Action.values(), in.u8()), in.i64(), in.i64());

          case 33 -> locale(in);
          case 34 -> new Migrate(locale(in), replacements(in));

          case 47 -> new MoveSequences(SequenceMove.read(in));

          case 41 -> new Pin(in.i64(), in.i32());
          case 42 ->
              new Publish(
                  Certificate.read(in),
                  MessageCodec.readList(in, 4, MessageCodec::name),
                  in.flag());
          case 43 -> new Replace(in.i32());
          case 45 -> new Part(in.i64(), in.i32(), in.i32(), in.bytes(Integer.MAX_VALUE), in.flag());
          case 44 ->
              new SharedLock(new Lock(action(Lock.Action.values(), in.u8()), in.i64(), in.i64()));
          default -> throw ValueCodec.malformed("There is no command " + kind);
        };
    in.end();
    return command;
  }

  private static RecordLocale locale(ByteReader in) throws RefusedException {
    return new RecordLocale(in.bytes(ResultHash.BYTES), signatures(in));
  }

  private static Map<String, List<String>> replacements(ByteReader in) throws RefusedException {
    Map<String, List<String>> replacements = new TreeMap<>();
    for (int i = in.count(8); i > 0; i--) {
      replacements.put(
          MessageCodec.name(in),
          MessageCodec.readList(in, 4, from -> from.string(MessageCodec.SQL_BYTES_MAX)));
    }
    return replacements;
  }

  private static <A> A action(A[] all, int ordinal) throws RefusedException {
    if (ordinal >= all.length) {
      throw ValueCodec.malformed("Nothing of this kind is done with a lock");
    }
    return all[ordinal];
  }

  private static Map<Integer, byte[]> signatures(ByteReader in) throws RefusedException {
    int count = in.count(8);
    Map<Integer, byte[]> signatures = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      signatures.put(in.i32(), in.bytes(256));
    }
    return signatures;
  }
}
