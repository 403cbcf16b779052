package dev.lockstep.sql.reader.release6.message;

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
 */
@NullMarked
public record Notes(
    Set<Flag> flags,
    String question,
    List<String> lockCalls,
    Drawn drawn,
    List<String> statements,
    List<String> tables) {
  public static final String ALL_TABLES = "*";

  /** Something that is true of the statement. */
  public enum Flag {
    /** Its effect has to be ordered at the commit. */
    PUBLISHES,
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
  }
}
