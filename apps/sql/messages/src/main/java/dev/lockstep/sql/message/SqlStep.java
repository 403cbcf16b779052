package dev.lockstep.sql.message;

import java.util.List;
import java.util.Objects;

/** One step of a transaction. */
public sealed interface SqlStep {
  /**
   * A statement.
   *
   * @param ids values that were reserved for what the statement draws from sequences and identity
   *     columns, in the order in which it draws them
   */
  record Execute(SqlStatement statement, List<DrawnId> ids) implements SqlStep {
    public Execute {
      Objects.requireNonNull(statement, "statement");
      ids = List.copyOf(ids);
    }
  }

  /**
   * Changes, one after the other, up to the first that fails.
   *
   * @param statements no queries
   * @param ids as those of {@link Execute}, of all statements together
   */
  record Batch(List<SqlStatement> statements, List<DrawnId> ids) implements SqlStep {
    public Batch {
      statements = List.copyOf(statements);
      ids = List.copyOf(ids);
    }
  }

  /**
   * A statement or a batch as a committee gets it.
   *
   * @param step an {@link Execute} or a {@link Batch}
   * @param rowBytesMax how many bytes of written rows the client can put into its commit
   * @param ranges reserved after {@link StepResult.NeedsRanges}
   */
  record Checked(SqlStep step, int rowBytesMax, List<DrawnRange> ranges) implements SqlStep {

    public Checked {
      if (!(step instanceof Execute || step instanceof Batch)) {
        throw new IllegalArgumentException("only statements and batches are checked");
      }
      ranges = List.copyOf(ranges);
    }
  }

  /** The statements that it executes. */
  default List<SqlStatement> statements() {
    if (this instanceof Checked checked) {
      return checked.step().statements();
    }
    return this instanceof Execute execute ? List.of(execute.statement()) : List.of();
  }

  /**
   * Asks whether there is such a schema.
   *
   * @param schema empty for the engine's default
   */
  record UseSchema(String schema) implements SqlStep {
    public UseSchema {
      Objects.requireNonNull(schema, "schema");
    }
  }

  /** A question about a statement. */
  record Describe(String sql) implements SqlStep {
    public Describe {
      Objects.requireNonNull(sql, "sql");
    }
  }
}
