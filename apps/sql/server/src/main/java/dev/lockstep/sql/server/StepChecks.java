package dev.lockstep.sql.server;

import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.StatementPolicy;
import org.jspecify.annotations.NullMarked;

/** Refuses the steps that {@link StepRunner} must not execute. */
@NullMarked
final class StepChecks {
  private StepChecks() {}

  /** Refuses a kind of statement that does not belong in this transaction or batch. */
  static void check(AnalyzedStep step, TransactionRun.Role role) throws RefusedSql {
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
  }
}
