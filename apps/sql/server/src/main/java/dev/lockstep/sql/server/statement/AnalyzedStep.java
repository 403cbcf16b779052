package dev.lockstep.sql.server.statement;

import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Analyzer;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.StatementPolicy;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.state.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The statements of one step with their analyses. */
@NullMarked
public record AnalyzedStep(List<SqlStatement> statements, List<Analysis> analyses, boolean batch) {
  /** Values that a step may get as parameters; clients reserve no more. */
  private static final int IDS_MAX = 10_000;

  private interface Analyze {
    Analysis of(String schema, SqlStatement statement) throws RefusedSql;
  }

  public static AnalyzedStep of(Database database, String schema, SqlStep step) throws RefusedSql {
    return of(database.analyzer()::analyze, schema, step);
  }

  /** See {@link Analyzer#byText}. */
  public static AnalyzedStep byText(Database database, String schema, SqlStep step)
      throws RefusedSql {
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
  public Analysis.Mode mode() {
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

  /** The text of {@code SET CONSTRAINTS}, whose effect is not rows; else empty. */
  public String lastingStatement() {
    return analyses.size() == 1 && !onlyReads() && !writes() && !has(Trait.LOCKS, Trait.LOCKS_TABLE)
        ? analyses.getFirst().plain().sql()
        : "";
  }

  /** The sequence of each value that it draws, if it {@link #isCounted}. */
  public List<String> drawnSequences() {
    return analyses.stream()
        .flatMap(each -> Objects.requireNonNull(each.numbered()).ids().stream())
        .toList();
  }

  /** The tables into which it writes those values. */
  public Set<String> numberedTables() {
    return analyses.stream()
        .filter(each -> !Objects.requireNonNull(each.numbered()).ids().isEmpty())
        .map(Analysis::target)
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  /** Whether all that it draws can be passed as parameters. */
  public boolean isCounted() {
    return !has(Trait.SETS_SEQUENCE, Trait.READS_SEQUENCE, Trait.RECALLS)
        && analyses.stream().allMatch(each -> each.traits().contains(Trait.COUNTED))
        && analyses.stream()
                .mapToInt(each -> Objects.requireNonNull(each.numbered()).ids().size())
                .sum()
            <= IDS_MAX;
  }

  /**
   * Whether its text does not bound its work, so that the engine had better plan for its values.
   */
  public boolean mayTakeLong() {
    return mode() != Analysis.Mode.DIRECT
        || !analyses.stream().allMatch(each -> each.plain().limited());
  }

  /** Whether it is one statement that changes the schema. */
  public boolean defines() {
    return !batch && analyses.getFirst().plain().kind() == StatementPolicy.Kind.DEFINE;
  }

  boolean writes() {
    return analyses.stream().anyMatch(Analysis::writes);
  }

  /** Whether it neither writes nor locks. */
  public boolean onlyReads() {
    return analyses.stream().allMatch(each -> each.plain().kind() == StatementPolicy.Kind.READ);
  }

  public boolean has(Trait... traits) {
    for (Trait trait : traits) {
      if (analyses.stream().anyMatch(each -> each.traits().contains(trait))) {
        return true;
      }
    }
    return false;
  }
}
