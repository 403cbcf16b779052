package dev.lockstep.sql.server.statement;

import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.StatementPolicy;
import org.jspecify.annotations.NullMarked;

/** Refuses the steps that must not be executed. */
@NullMarked
public final class StepChecks {
  private StepChecks() {}

  /** Refuses a kind of statement that does not belong in this transaction or batch. */
  public static void check(AnalyzedStep step, boolean isReadOnly) throws RefusedSql {
    for (Analysis analysis : step.analyses()) {
      StatementPolicy.Kind kind = analysis.plain().kind();
      if (step.batch() && kind == StatementPolicy.Kind.DEFINE) {
        throw Refusals.of("0A000", "a batch takes no definitions; execute each by itself");
      }
      if (isReadOnly && kind != StatementPolicy.Kind.READ) {
        throw Refusals.of("25006", "the transaction may only read");
      }
      if (step.batch() && kind == StatementPolicy.Kind.READ) {
        throw Refusals.of("0A000", "a batch takes changes only; execute the query by itself");
      }
    }
  }
}
