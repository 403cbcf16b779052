package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.SessionScope;
import dev.lockstep.sql.reader.release6.server.engine.DatabaseSchema;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.EngineControl;
import dev.lockstep.sql.reader.release6.server.engine.TableInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** What the names in a statement can stand for. Safe for any number of threads. */
@NullMarked
final class Names {
  /** Types of which equal values are identical, and whose sums do not depend on their order. */
  private static final Pattern EXACT =
      Pattern.compile(
          "(?i)(tiny|small|big)?int(eger)?|(?-i:NUMERIC)|numeric\\(.*|text|char.*|binary.*|bytea|boolean|uuid|enum|money"
              + "|date|time(stamp)?(\\(.\\))?( without time zone)?|(?-i:timestamp.*)");

  /** Types into which no text goes as a time. */
  private static final Pattern TIMELESS =
      Pattern.compile(
          "(small|big)?int(eger)?|numeric.*|real|double precision|text.*|char.*|bytea|boolean|uuid|jsonb?|tsvector");

  private final Dialect dialect;
  private final EngineControl control;
  private final Analyzer.Source source;
  private final DatabaseSchema schema;
  private final boolean checksPseudoColumns;
  private final int rulesVersion;
  private final Set<String> columns = new HashSet<>();
  private final Set<String> inexact = new HashSet<>();
  private final Set<String> texts = new HashSet<>();
  private final Set<String> tables = new HashSet<>();
  private final Set<String> withTimes = new HashSet<>();

  /**
   * @param checksPseudoColumns false for definitions, which may introduce a column of any name
   */
  Names(
      Dialect dialect,
      EngineControl control,
      Analyzer.Source source,
      DatabaseSchema schema,
      List<TableInfo> all,
      boolean checksPseudoColumns,
      int rulesVersion) {
    this.dialect = dialect;
    this.control = control;
    this.source = source;
    this.schema = schema;
    this.checksPseudoColumns = checksPseudoColumns;
    this.rulesVersion = rulesVersion;
    for (TableInfo table : all) {
      tables.add(table.name());
      for (TableInfo.Column column : table.columns()) {
        columns.add(column.name());
        if (column.typeName().startsWith("text") || column.typeName().startsWith("character")) {
          texts.add(column.name());
        }
        if (!EXACT.matcher(column.typeName()).matches()) {
          inexact.add(column.name());
        }
        if (!TIMELESS.matcher(column.typeName()).matches()) {
          withTimes.add(table.name());
        }
      }
    }
  }

  Dialect dialect() {
    return dialect;
  }

  boolean checksPseudoColumns() {
    return checksPseudoColumns;
  }

  /**
   * A checkpoint's definitions are repeated with the engine's objects of its version, before the
   * analysis follows that.
   */
  boolean has(Ability ability) {
    return ability.isIn(
        Math.max(rulesVersion, control.isVersion5() ? 5 : control.isVersion4() ? 4 : 0),
        dialect == Dialect.POSTGRESQL);
  }

  boolean affectsRows(String scope) {
    return SessionScope.isOne(scope) && control.affectsRows(SessionScope.settingsOf(scope));
  }

  boolean isColumn(String name) {
    return columns.contains(name);
  }

  /** Whether a column of this name has values such as 1.0 and 1.00, or floating-point numbers. */
  boolean isInexact(String name) {
    return inexact.contains(name) || isView(name);
  }

  boolean isText(String name) {
    return texts.contains(name);
  }

  boolean isView(String name) {
    return schema.views().contains(name);
  }

  boolean isRoutine(String name) {
    return schema.routines().containsKey(name);
  }

  boolean isCatalog(String name) {
    return control.isCatalog(name) && !tables.contains(name);
  }

  boolean showsSequences(String name) {
    return dialect == Dialect.H2
        ? (name.equals("SEQUENCES") || name.equals("COLUMNS")) && !tables.contains(name)
        : name.equals("pg_sequences") || schema.sequences().contains(name);
  }

  /** Whether a statement names a table or a view. */
  boolean readsRows(Tokens tokens) {
    return tokens.has("FROM") && any(tokens, name -> tables.contains(name) || isView(name));
  }

  /** Whether a text in a statement can become a time of PostgreSQL's own clock. */
  boolean hasTimes(Tokens tokens) {
    return dialect == Dialect.POSTGRESQL
        && (TimeTexts.namesType(tokens)
            || tokens.has("AGE", "DATE_TRUNC", "DATE_PART", "TIMEZONE", "CURRENT_DATE", "NOW")
            || any(
                tokens,
                name ->
                    withTimes.contains(name)
                        || isRoutine(name)
                        || name.equals(EngineControl.OWN_SCHEMA)));
  }

  private boolean any(Tokens tokens, Predicate<String> test) {
    return tokens.list().stream()
        .anyMatch(token -> token.isName() && test.test(Rewriter.stored(token, dialect)));
  }

  EngineControl.FunctionKind function(String name) {
    return source.function(name);
  }
}
