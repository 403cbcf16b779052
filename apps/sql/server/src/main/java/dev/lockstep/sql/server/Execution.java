package dev.lockstep.sql.server;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Executes the statements of one step on the engine, up to the first that fails. */
@NullMarked
final class Execution {
  /** Rows of generated keys that a batch may return. */
  private static final int BATCH_KEYS_MAX = 100_000;

  private static final Plan.Circumstances UNUSED = new Plan.Circumstances(0, 0);

  private final Database database;
  private final EngineTransaction transaction;
  private final AnalyzedStep step;
  private long checksum;

  Execution(Database database, EngineTransaction transaction, AnalyzedStep step) {
    this.database = database;
    this.transaction = transaction;
    this.step = step;
  }

  /** Of the rows that {@link #numbered} wrote, where the statements return it. */
  long checksum() {
    return checksum;
  }

  /** Executes the statements as they are; they draw from the engine's sequences. */
  StepResult plain() throws SQLException {
    return oneByOne(i -> execute(i, step.analyses().get(i).plain(), List.of()));
  }

  /** Executes the statements with the values that were drawn for all of them. */
  StepResult numbered(List<Long> ids) throws SQLException, RefusedSql {
    List<List<Long>> split = new ArrayList<>();
    int used = 0;
    for (Analysis analysis : step.analyses()) {
      int count = Objects.requireNonNull(analysis.numbered()).ids().size();
      split.add(ids.subList(used, used + count));
      used += count;
    }
    StepResult together = step.batch() && !split.isEmpty() ? together(split) : null;
    return together != null ? together : oneByOne(i -> numbered(i, split.get(i)));
  }

  private interface Single {
    StepResult.Done execute(int index) throws SQLException, RefusedSql;
  }

  /** Throws only what is not the statements' own fault. */
  private StepResult oneByOne(Single executor) throws SQLException {
    List<StepResult> results = new ArrayList<>();
    int keys = 0;
    for (int i = 0; i < step.statements().size(); i++) {
      try {
        StepResult.Done done = executor.execute(i);
        keys += done.result().keysOrNull() == null ? 0 : done.result().keysOrNull().rows().size();
        if (step.batch() && (done.result().isQuery() || keys > BATCH_KEYS_MAX)) {
          throw Refusals.of("54000", "a batch returns no rows, and not so many generated keys");
        }
        results.add(done);
      } catch (RefusedSql e) {
        results.add(new StepResult.Failed(e.failure()));
        break;
      } catch (SQLException e) {
        Engine.FailureKind kind = database.engine().kindOf(e);
        if (kind != Engine.FailureKind.STATEMENT && kind != Engine.FailureKind.CONFLICT) {
          throw e;
        }
        results.add(new StepResult.Failed(TransactionRun.failureOf(database, e)));
        break;
      }
    }
    return step.batch() ? new StepResult.Batch(results) : results.get(0);
  }

  private @Nullable StepResult together(List<List<Long>> ids) throws SQLException, RefusedSql {
    Analysis first = step.analyses().get(0);
    Plan plan = Objects.requireNonNull(first.numbered());
    if (!first.listed() || first.checksumSql() == null) {
      return null;
    }
    List<List<SqlParameter>> values = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      SqlStatement each = step.statements().get(i);
      if (!each.sql().equals(step.statements().get(0).sql())
          || each.keys().wanted()
          || each.parameters().size() != plan.given()) {
        return null;
      }
      values.add(plan.bind(each.parameters(), ids.get(i), UNUSED, 0));
    }
    long[] counts = transaction.sumTogetherOrNull(first.checksumSql(), values);
    if (counts == null) {
      return null;
    }
    checksum += counts[values.size()];
    return new StepResult.Batch(
        Arrays.stream(counts, 0, values.size()).<StepResult>mapToObj(Execution::counted).toList());
  }

  private static StepResult.Done counted(long rows) {
    return new StepResult.Done(SqlResult.ofCount(rows), Ordering.NONE);
  }

  private StepResult.Done numbered(int index, List<Long> ids) throws SQLException, RefusedSql {
    Analysis analysis = step.analyses().get(index);
    SqlStatement statement = step.statements().get(index);
    Plan plan = Objects.requireNonNull(analysis.numbered());
    if (analysis.checksumSql() == null || statement.keys().wanted()) {
      return execute(index, plan, ids);
    }
    SqlResult result =
        transaction.execute(
            analysis.checksumSql(),
            plan.bind(statement.parameters(), ids, UNUSED, 0),
            0,
            SqlStatement.Keys.NONE);
    if (!result.isQuery()) {
      return counted(result.updateCount());
    }
    List<Object[]> rows = result.rowsOrNull().rows();
    rows.forEach(row -> checksum += ((Number) row[row.length - 1]).longValue());
    return counted(analysis.listed() ? rows.size() : ((Number) rows.get(0)[0]).longValue());
  }

  private StepResult.Done execute(int index, Plan plan, List<Long> ids)
      throws SQLException, RefusedSql {
    SqlStatement statement = step.statements().get(index);
    SqlResult result =
        transaction.execute(
            plan.sql(),
            plan.bind(statement.parameters(), ids, UNUSED, 0),
            statement.maxRows(),
            statement.keys());
    if (!result.isQuery()) {
      return new StepResult.Done(result, Ordering.NONE);
    }
    SqlRows rows =
        OriginalNames.restore(
            result.rowsOrNull(), step.analyses().get(index), database.engine().controlOrNull());
    return new StepResult.Done(SqlResult.ofRows(rows), plan.ordering(rows.columns()));
  }
}
