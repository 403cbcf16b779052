package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SqlStatement;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a statement is executed. The same on all replicas.
 *
 * @param plain the statement that draws from the engine's sequences
 * @param numbered the same with parameters for what it draws; null if that is not possible
 * @param target the qualified name of the table, if it is one change of one table
 * @param listed whether it writes only rows that its text lists or names by their key
 * @param summing {@code numbered} changed to return the count of its rows and the sum of their
 *     hashes; null unless it is a direct change that returns nothing
 * @param labels of the result, where a rewrite has changed them
 * @param shape null unless the engine must prove it deterministic
 */
@NullMarked
public record Analysis(
    Plan plain,
    @Nullable Plan numbered,
    Mode mode,
    Set<Trait> traits,
    @Nullable String target,
    boolean listed,
    @Nullable String summing,
    @Nullable List<String> labels,
    @Nullable Shape shape) {

  /** How far replicas can rely on getting the same result, from the most to the least. */
  public enum Mode {
    /** Its form leaves the engine no choice, so each replica can execute it for itself. */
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
    return keysInAnyOrder ? Mode.RECORDED : mode;
  }

  /** The same for an execution that is not proved deterministic. */
  Analysis unproved() {
    return new Analysis(
        plain, numbered, Mode.RECORDED, traits, target, listed, summing, labels, shape);
  }
}
