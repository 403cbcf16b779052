package dev.lockstep.sql.server.statement;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresTransactionControl;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Executes the statements of one step on the engine, up to the first that fails. */
@NullMarked
public final class Execution {
  /** Rows of generated keys that a batch may return. */
  private static final int BATCH_KEYS_MAX = 100_000;

  private final Database database;
  private final EngineTransaction transaction;
  private final AnalyzedStep step;
  private final Map<String, String> settings;
  private final String comment;

  public Execution(
      Database database,
      EngineTransaction transaction,
      AnalyzedStep step,
      Map<String, String> settings) {
    this.settings = settings;
    comment = SessionScope.comment(settings);
    this.database = database;
    this.transaction = transaction;
    this.step = step;
  }

  /**
   * Executes the statements in a workspace, which has their settings. Any failure is thrown as the
   * engine has it.
   *
   * @param ids the values that were drawn for all of them; null if they use the engine's sequences
   * @param then follows the text of each
   * @param results gets one for each that is done
   */
  public void reported(@Nullable List<Long> ids, String then, List<StepResult> results)
      throws SQLException, RefusedSql {
    if (step.has(Trait.CODE)) {
      transaction.control().planFunctionsFor(comment);
    }
    List<List<Long>> split = ids == null ? List.of() : split(ids);
    int keys = 0;
    for (int i = 0; i < step.statements().size(); i++) {
      Analysis analysis = step.analyses().get(i);
      StepResult.Done done =
          ids == null
              ? execute(i, analysis.plain(), List.of(), then)
              : execute(i, Objects.requireNonNull(analysis.numbered()), split.get(i), then);
      keys = checkBatch(done, keys);
      results.add(done);
    }
  }

  /**
   * The same for a batch of one text, whose failure then names no statement. Does nothing and
   * returns false for any other.
   */
  public boolean reportedTogether(
      PostgresWorkspace engine, @Nullable List<Long> ids, List<StepResult> results)
      throws SQLException, RefusedSql {
    Analysis first = step.analyses().get(0);
    Plan plan = ids == null ? first.plain() : Objects.requireNonNull(first.numbered());
    List<List<Long>> split = ids == null ? List.of() : split(ids);
    List<List<SqlParameter>> values = new ArrayList<>();
    for (SqlStatement each : step.statements()) {
      if (!each.sql().equals(step.statements().get(0).sql())
          || each.keys().wanted()
          || each.parameters().size() != plan.given()) {
        return false;
      }
      values.add(plan.bind(each.parameters(), ids == null ? List.of() : split.get(values.size())));
    }
    if (step.has(Trait.CODE)) {
      transaction.control().planFunctionsFor(comment);
    }
    long[] counts = engine.executeTogether(plan.sql() + comment, values);
    if (counts != null) {
      Arrays.stream(counts).mapToObj(Execution::counted).forEach(results::add);
    }
    return counts != null;
  }

  /**
   * Executes one direct change without recording its rows. Does nothing and returns null for any
   * other step.
   */
  public PostgresTransactionControl.@Nullable Recording summed(
      PostgresWorkspace engine, @Nullable List<Long> ids, List<StepResult> results)
      throws SQLException, RefusedSql {
    if (step.batch()) {
      return null;
    }
    Analysis analysis = step.analyses().getFirst();
    SqlStatement statement = step.statements().getFirst();
    // Its sum is that of the rows' texts, which must not depend on a replica's rules for time
    // zones.
    if (analysis.summing() == null
        || statement.keys().wanted()
        || database.engine().control().affectsRows(settings)) {
      return null;
    }
    PostgresWorkspace.Sum sum =
        engine.executeSumming(
            analysis.summing() + comment,
            Objects.requireNonNull(analysis.numbered())
                .bind(statement.parameters(), Objects.requireNonNullElse(ids, List.of())));
    results.add(counted(sum.rows()));

    return sum.recording();
  }

  /** Returns how many rows of generated keys there are with this result. */
  private int checkBatch(StepResult.Done done, int earlier) throws RefusedSql {
    int keys =
        earlier
            + (done.result().keysOrNull() == null ? 0 : done.result().keysOrNull().rows().size());
    if (step.batch() && (done.result().isQuery() || keys > BATCH_KEYS_MAX)) {
      throw Refusals.of("54000", "a batch returns no rows, and not so many generated keys");
    }
    return keys;
  }

  private List<List<Long>> split(List<Long> ids) {
    List<List<Long>> split = new ArrayList<>();
    int used = 0;
    for (Analysis analysis : step.analyses()) {
      int count = Objects.requireNonNull(analysis.numbered()).ids().size();
      split.add(ids.subList(used, used + count));
      used += count;
    }
    return split;
  }

  private static StepResult.Done counted(long rows) {
    return new StepResult.Done(SqlResult.ofCount(rows), Ordering.NONE);
  }

  private StepResult.Done execute(int index, Plan plan, List<Long> ids, String then)
      throws SQLException, RefusedSql {
    SqlStatement statement = step.statements().get(index);

    SqlResult result =
        transaction.execute(
            plan.sql() + comment + then,
            plan.bind(statement.parameters(), ids),
            statement.maxRows(),
            statement.keys());
    if (!result.isQuery()) {
      return new StepResult.Done(result, Ordering.NONE);
    }
    return shown(index, plan, result.rowsOrNull());
  }

  private StepResult.Done shown(int index, Plan plan, SqlRows found) {
    SqlRows rows =
        OriginalNames.restore(found, step.analyses().get(index), database.engine().control());
    return new StepResult.Done(SqlResult.ofRows(rows), plan.ordering(rows.columns()));
  }
}
