package dev.lockstep.sql.reader.release6.server.version1;

import dev.lockstep.sql.reader.release6.message.Ordering;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.message.SqlResult;
import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.message.StepResult;
import dev.lockstep.sql.reader.release6.server.Ids;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.determinism.StatementPolicy.Kind;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.Engine.FailureKind;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements of one transaction under version 1 of the SQL rules. One thread at a
 * time.
 */
@NullMarked
public final class PlannedSteps {
  /** Rows of generated keys that a batch may return. */
  private static final int BATCH_KEYS_MAX = 100_000;

  private final Engine engine;
  private final Planner planner;
  private final EngineTransaction transaction;
  private final Plan.Circumstances circumstances;
  private final boolean readOnly;
  private final Function<SQLException, SqlFailure> failures;
  private String schema = "";
  private int steps;
  private boolean changed;
  private boolean unguarded;

  /**
   * @param failures says how a statement of a batch has failed
   */
  public PlannedSteps(
      Engine engine,
      Planner planner,
      EngineTransaction transaction,
      Plan.Circumstances circumstances,
      boolean readOnly,
      Function<SQLException, SqlFailure> failures) {
    this.engine = engine;
    this.planner = planner;
    this.transaction = transaction;
    this.circumstances = circumstances;
    this.readOnly = readOnly;
    this.failures = failures;
  }

  /** Whether a step may have changed something. */
  public boolean hasChanged() {
    return changed;
  }

  /** Whether a result rests on rows that are neither locked nor read from the snapshot. */
  public boolean isUnguarded() {
    return unguarded;
  }

  /** Executes a statement or a batch, which is the transaction's step with this index. */
  public StepResult run(String inSchema, SqlStep step, int index, Ids ids)
      throws SQLException, RefusedSql {
    schema = inSchema;
    steps = index;
    return step instanceof SqlStep.Batch batch
        ? batch(batch, ids)
        : execute((SqlStep.Execute) step, ids);
  }

  private StepResult execute(SqlStep.Execute execute, Ids ids) throws SQLException, RefusedSql {
    SqlStatement statement = execute.statement();
    Plan plan = checked(statement);
    List<Long> values = ids.valuesOrNull(plan.ids(), execute.ids());
    return values == null
        ? new StepResult.NeedsIds(plan.ids())
        : execute(plan, statement, values, steps);
  }

  private Plan checked(SqlStatement statement) throws RefusedSql {
    Plan plan = planner.plan(schema, statement.sql());
    if (plan.kind() == Kind.DEFINE) {
      throw Refusals.of("25001", "a definition is a transaction of its own, outside of others");
    }
    if (readOnly && plan.kind() != Kind.READ) {
      throw Refusals.of("25006", "the transaction may only read");
    }
    planner.checkValues(statement.sql(), statement.parameters());
    unguarded |= plan.skips();
    return plan;
  }

  private StepResult batch(SqlStep.Batch batch, Ids ids) throws SQLException, RefusedSql {
    List<Plan> plans = new ArrayList<>();
    List<String> sources = new ArrayList<>();
    for (SqlStatement statement : batch.statements()) {
      Plan plan = checked(statement);
      if (plan.kind() == Kind.READ) {
        throw Refusals.of("0A000", "a batch takes changes only; execute the query by itself");
      }
      plans.add(plan);
      sources.addAll(plan.ids());
    }
    List<Long> all = ids.valuesOrNull(sources, batch.ids());
    if (all == null) {
      return new StepResult.NeedsIds(sources);
    }
    StepResult together = togetherOrNull(batch.statements(), plans, all);
    return together != null ? together : oneByOne(batch, plans, all);
  }

  /** Null if they are not one change with many values, or the engine wants them one by one. */
  private @Nullable StepResult togetherOrNull(
      List<SqlStatement> statements, List<Plan> plans, List<Long> ids)
      throws SQLException, RefusedSql {
    if (plans.isEmpty() || plans.get(0).kind() != Kind.CHANGE) {
      return null;
    }
    Plan plan = plans.get(0);
    int idsEach = plan.ids().size();
    List<List<SqlParameter>> values = new ArrayList<>();
    for (int i = 0; i < statements.size(); i++) {
      SqlStatement each = statements.get(i);
      if (!each.sql().equals(statements.get(0).sql())
          || each.keys().wanted()
          || each.parameters().size() != plan.given()) {
        return null;
      }
      List<Long> its = ids.subList(i * idsEach, (i + 1) * idsEach);
      values.add(plan.bind(each.parameters(), its, circumstances, drawInBatch(i)));
    }
    changed = true;
    long[] counts = transaction.executeTogetherOrNull(plan.sql(), values);
    return counts == null
        ? null
        : new StepResult.Batch(Arrays.stream(counts).mapToObj(PlannedSteps::counted).toList());
  }

  private static StepResult counted(long rows) {
    return new StepResult.Done(SqlResult.ofCount(rows), Ordering.NONE);
  }

  /** What is drawn by chance differs from one statement to the next. */
  private int drawInBatch(int statement) {
    return steps + (statement << 16);
  }

  private StepResult oneByOne(SqlStep.Batch batch, List<Plan> plans, List<Long> all)
      throws SQLException, RefusedSql {
    List<StepResult> results = new ArrayList<>();
    int idsUsed = 0;
    int keys = 0;
    for (int i = 0; i < plans.size(); i++) {
      Plan plan = plans.get(i);
      List<Long> values = all.subList(idsUsed, idsUsed + plan.ids().size());
      idsUsed += plan.ids().size();
      try {
        StepResult.Done done = execute(plan, batch.statements().get(i), values, drawInBatch(i));
        keys += done.result().keysOrNull() == null ? 0 : done.result().keysOrNull().rows().size();
        if (done.result().isQuery() || keys > BATCH_KEYS_MAX) {
          throw Refusals.of("54000", "a batch returns no rows, and not so many generated keys");
        }
        results.add(done);
      } catch (SQLException e) {
        if (engine.kindOf(e) != FailureKind.STATEMENT && engine.kindOf(e) != FailureKind.CONFLICT) {
          throw e;
        }
        results.add(new StepResult.Failed(failures.apply(e)));
        break;
      }
    }
    return new StepResult.Batch(results);
  }

  private StepResult.Done execute(Plan plan, SqlStatement statement, List<Long> values, int draw)
      throws SQLException, RefusedSql {
    changed |= plan.kind() == Kind.CHANGE;
    SqlResult result =
        transaction.execute(
            plan.sql(),
            plan.bind(statement.parameters(), values, circumstances, draw),
            statement.maxRows(),
            statement.keys());
    Ordering ordering =
        result.isQuery() ? plan.ordering(result.rowsOrNull().columns()) : Ordering.NONE;
    return new StepResult.Done(result, ordering);
  }
}
