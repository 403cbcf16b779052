package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.ResultHash;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds steps that may take time or memory without end. All replicas must finish what is ordered,
 * and again at each start; so such steps are ordered only when a correct replica vouches that it
 * has done them on the same snapshot. The same on all replicas.
 */
final class Weights {
  private static final byte[] DONE = ResultHash.of(Immediate.NOTHING_DONE);

  private Weights() {}

  /**
   * Whether all steps are limited.
   *
   * @param schema in which the first one seeks names
   */
  static boolean areLimited(Database database, String schema, List<SqlCommand.Claim> claims) {
    String now = schema;
    for (int i = 0; i < claims.size(); i++) {
      SqlCommand.Claim claim = claims.get(i);
      if (isUndone(claims, i) && !failsAlike(database, now, claim.step())) {
        return false;
      } else if (claim.step() instanceof SqlStep.UseSchema use) {
        // One that is said to have failed changes nothing; at a false claim the transaction ends.
        boolean done = Arrays.equals(claim.hash(), DONE) && database.hasSchema(use.schema());
        now = done ? use.schema() : now;
      } else if (!isLimited(database, now, claim.step())) {
        return false;
      }
    }
    return true;
  }

  /** Whether a rollback to a savepoint follows a step, which may then have failed. */
  static boolean isUndone(List<SqlCommand.Claim> claims, int index) {
    return index + 1 < claims.size()
        && claims.get(index + 1).step() instanceof SqlStep.Savepoint next
        && next.action() == SqlStep.Savepoint.Action.ROLL_BACK_TO;
  }

  /** Whether all replicas get the same error from a step, if it fails. */
  static boolean failsAlike(Database database, String schema, SqlStep step) {
    return !database.has(Ability.RECORDED_ROWS)
        || holds(database, schema, step, AnalyzedStep::failsAlike);
  }

  private static boolean holds(
      Database database, String schema, SqlStep step, Predicate<AnalyzedStep> test) {
    try {
      // Resolving a statement that is not limited could take as long as executing it.
      AnalyzedStep byText = AnalyzedStep.byText(database, schema, step);
      return test.test(byText)
          && (byText.needsVouchers() || test.test(AnalyzedStep.of(database, schema, step)));
    } catch (DatabaseBroken e) {
      throw e;
    } catch (RefusedSql | RuntimeException | StackOverflowError e) {
      return true; // it fails before it begins
    }
  }

  /** Whether a step is limited. */
  static boolean isLimited(Database database, String schema, SqlStep step) {
    if (database.has(Ability.RECORDED_ROWS)) {
      return holds(database, schema, step, analyzed -> !analyzed.needsVouchers());
    }
    for (SqlStatement statement : step.statements()) {
      try {
        if (!database.plan(schema, statement.sql()).limited()) {
          return false;
        }
      } catch (DatabaseBroken e) {
        throw e;
      } catch (RefusedSql | RuntimeException | StackOverflowError e) {
        // It fails before it begins, in the same way again when it is its turn.
        continue;
      }
    }
    return true;
  }
}
