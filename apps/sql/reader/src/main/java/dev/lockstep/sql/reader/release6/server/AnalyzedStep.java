package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.server.determinism.Analysis;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.determinism.StatementPolicy;
import dev.lockstep.sql.reader.release6.server.determinism.Trait;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The statements of one step with their analyses, under versions 2 and 3 of the SQL rules. */
@NullMarked
record AnalyzedStep(List<SqlStatement> statements, List<Analysis> analyses, boolean batch) {
  /** Values that a step may get as parameters; clients reserve no more. */
  private static final int IDS_MAX = 10_000;

  private interface Analyze {
    Analysis of(String schema, SqlStatement statement) throws RefusedSql;
  }

  static AnalyzedStep of(Database database, String schema, SqlStep step) throws RefusedSql {
    return of(database.analyzer()::analyze, schema, step);
  }

  /** See {@link Analyzer#byText}. */
  static AnalyzedStep byText(Database database, String schema, SqlStep step) throws RefusedSql {
    return of(database.analyzer()::byText, schema, step);
  }

  private static AnalyzedStep of(Analyze analyze, String schema, SqlStep step) throws RefusedSql {
    List<Analysis> analyses = new ArrayList<>();
    for (SqlStatement statement : step.statements()) {
      analyses.add(analyze.of(schema, statement));
    }
    SqlStep inner = step instanceof SqlStep.Checked checked ? checked.step() : step;
    return new AnalyzedStep(step.statements(), analyses, inner instanceof SqlStep.Batch);
  }

  /** The worst mode of its statements. */
  Analysis.Mode mode() {
    Analysis.Mode worst = Analysis.Mode.DIRECT;
    int ids = 0;
    for (int i = 0; i < statements.size(); i++) {
      Analysis analysis = analyses.get(i);
      Analysis.Mode mode = analysis.modeWith(statements.get(i));
      worst = mode.compareTo(worst) > 0 ? mode : worst;
      Plan numbered = analysis.numbered();
      ids += numbered == null ? 0 : numbered.ids().size();
    }
    return ids > IDS_MAX || (ids > 0 && worst != Analysis.Mode.DIRECT)
        ? Analysis.Mode.RECORDED
        : worst;
  }

  /** Whether replicas must have executed it ahead of the order, with the same result. */
  boolean needsVouchers() {
    return mode() != Analysis.Mode.DIRECT
        || !analyses.stream().allMatch(each -> each.plain().limited());
  }

  /**
   * Whether it can fail on only one row, so that its error does not depend on the order of rows.
   */
  boolean failsAlike() {
    return analyses.stream().allMatch(Analysis::listed);
  }

  boolean writes() {
    return analyses.stream().anyMatch(Analysis::writes);
  }

  /** Whether it locks rows with {@code FOR UPDATE} or the like; false under version 2. */
  boolean locks() {
    return analyses.stream().anyMatch(Analysis::locks);
  }

  /** Whether it neither writes nor locks. */
  boolean onlyReads() {
    return analyses.stream().allMatch(each -> each.plain().kind() == StatementPolicy.Kind.READ);
  }

  boolean has(Trait... traits) {
    for (Trait trait : traits) {
      if (analyses.stream().anyMatch(each -> each.traits().contains(trait))) {
        return true;
      }
    }
    return false;
  }
}
