package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SqlStatement;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a statement is executed under version 2 of the SQL rules. The same on all replicas.
 *
 * @param plain the statement that draws from the engine's sequences
 * @param numbered the same with parameters for what it draws; null if that is not possible
 * @param listed whether it writes only rows that its text lists or names by their key
 * @param hasTimes whether a text among its values can become a time
 * @param checksumSql {@code numbered} changed to return a hash of each written row if it is {@code
 *     listed}, else their count and the sum of the hashes; null if the engine needs or allows none
 * @param labels of the result, where a rewrite has changed them
 */
@NullMarked
public record Analysis(
    Plan plain,
    @Nullable Plan numbered,
    Mode mode,
    Set<Trait> traits,
    boolean listed,
    boolean hasTimes,
    @Nullable String checksumSql,
    @Nullable List<String> labels) {

  /** How far replicas can rely on getting the same result, from the most to the least. */
  public enum Mode {
    /** Its form leaves the engine no choice, so each replica executes it for itself. */
    DIRECT,
    /** Its rows are agreed on and logged; if they are too many, it is executed and compared. */
    REPEATABLE,
    /** Its rows are agreed on and logged. */
    RECORDED
  }

  /** Whether it writes rows or moves a sequence. */
  public boolean writes() {
    return traits.contains(Trait.WRITES)
        || traits.contains(Trait.DRAWS)
        || traits.contains(Trait.SETS_SEQUENCE);
  }

  /** Its mode with the values of one execution. */
  public Mode modeWith(SqlStatement statement) {
    boolean keysInAnyOrder = statement.keys().wanted() && traits.contains(Trait.WRITES) && !listed;
    return keysInAnyOrder || (hasTimes && TimeTexts.among(statement.parameters()))
        ? Mode.RECORDED
        : mode;
  }
}
