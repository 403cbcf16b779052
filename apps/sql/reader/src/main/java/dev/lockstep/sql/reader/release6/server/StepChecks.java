package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.server.determinism.Analysis;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.determinism.StatementPolicy;
import dev.lockstep.sql.reader.release6.server.determinism.Trait;
import org.jspecify.annotations.NullMarked;

/** Refuses the steps that {@link StepRunner} must not execute. */
@NullMarked
final class StepChecks {
  private StepChecks() {}

  /** Refuses a kind of statement that does not belong in this transaction or batch. */
  static void check(AnalyzedStep step, TransactionRun.Role role, boolean checked)
      throws RefusedSql {
    for (Analysis analysis : step.analyses()) {
      StatementPolicy.Kind kind = analysis.plain().kind();
      if (kind == StatementPolicy.Kind.DEFINE) {
        throw Refusals.of("25001", "a definition is a transaction of its own, outside of others");
      }
      if (role == TransactionRun.Role.READ_ONLY && kind != StatementPolicy.Kind.READ) {
        throw Refusals.of("25006", "the transaction may only read");
      }
      if (step.batch() && kind == StatementPolicy.Kind.READ) {
        throw Refusals.of("0A000", "a batch takes changes only; execute the query by itself");
      }
    }
    if (role == TransactionRun.Role.READ_ONLY && !checked && step.has(Trait.TIME)) {
      // With auto-commit, the driver orders the statement after this answer.
      throw Refusals.of(
          "25006", "with this driver a read-only transaction has no time; upgrade the driver");
    }
  }

  /** A driver that cannot carry rows may do what version 1 of the rules allowed it. */
  static void checkForOldDriver(Database database, String schema, AnalyzedStep step)
      throws RefusedSql {
    for (int i = 0; i < step.statements().size(); i++) {
      SqlStatement statement = step.statements().get(i);
      Analysis analysis = step.analyses().get(i);
      database.plan(schema, statement.sql());
      database.checkValues(statement);
      boolean chance = analysis.traits().contains(Trait.CHANCE) && !analysis.listed();
      if (analysis.numbered() == null
          || chance
          || step.has(Trait.CODE, Trait.SETS_SEQUENCE, Trait.READS_SEQUENCE, Trait.UNPROVED)) {
        database.columns(schema, analysis.plain().sql());
        throw Refusals.of(
            "0A000",
            "replicas must agree on the rows that this statement writes, which this driver cannot do; upgrade the driver");
      }
    }
  }
}
