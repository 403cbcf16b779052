package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a session must know of a statement beside its result.
 *
 * @param question not empty if the statement was undone, and must be sent again with an answer. It
 *     is {@link Call#DRAWN} or an element of {@code lockCalls}
 * @param lockCalls its calls of advisory lock functions, in their order. Each is the function's
 *     name, the key, and how many equal calls came before it, with spaces between them
 * @param statements that a function has left for the session to execute
 * @param tables those that a serializable transaction has used so far, or {@link #ALL_TABLES}
 * @param moves that the session must order before it shows the result
 */
@NullMarked
public record Notes(
    Set<Flag> flags,
    String question,
    List<String> lockCalls,
    Drawn drawn,
    List<String> statements,
    List<String> tables,
    List<SequenceMove> moves) {
  public static final String ALL_TABLES = "*";

  public static final Notes NONE = asking("");

  /** Something that is true of the statement. */
  public enum Flag {
    /** Its effect has to be ordered at the commit. */
    PUBLISHES,
    /** It has changed the schema. */
    DEFINES,
    /** Deferred constraints have still to be checked. */
    DEFERS,
    /** Its result depends on the locks of other transactions. */
    SKIPS
  }

  public Notes {
    flags = Set.copyOf(flags);
    lockCalls = List.copyOf(lockCalls);
    statements = List.copyOf(statements);
    tables = List.copyOf(tables);
    moves = List.copyOf(moves);
  }

  /** With nothing but a question. */
  public static Notes asking(String question) {
    return new Notes(Set.of(), question, List.of(), Drawn.NONE, List.of(), List.of(), List.of());
  }

  /** Whether it has the flag. */
  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  void write(ByteWriter out) {
    for (Flag flag : Flag.values()) {
      out.flag(has(flag));
    }
    MessageCodec.writeList(out.text(question), lockCalls, ByteWriter::text);
    drawn.write(out);
    MessageCodec.writeList(out, statements, ByteWriter::text);
    MessageCodec.writeList(out, tables, ByteWriter::text);
    SequenceMove.write(out, moves);
  }

  static Notes read(ByteReader in) throws RefusedException {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (Flag flag : Flag.values()) {
      if (in.flag()) {
        flags.add(flag);
      }
    }
    return new Notes(
        flags,
        MessageCodec.name(in),
        MessageCodec.readList(in, 4, MessageCodec::name),
        Drawn.read(in),
        MessageCodec.readList(in, 4, from -> from.string(Integer.MAX_VALUE)),
        MessageCodec.readList(in, 4, MessageCodec::name),
        SequenceMove.read(in));
  }
}
