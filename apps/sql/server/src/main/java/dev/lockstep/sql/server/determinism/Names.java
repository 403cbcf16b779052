package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.TableInfo;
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

  private final EngineControl control;
  private final Analyzer.Source source;
  private final DatabaseSchema schema;
  private final boolean checksPseudoColumns;
  private final Set<String> columns = new HashSet<>();
  private final Set<String> inexact = new HashSet<>();
  private final Set<String> texts = new HashSet<>();
  private final Set<String> tables = new HashSet<>();

  /**
   * @param checksPseudoColumns false for definitions, which may introduce a column of any name
   */
  Names(
      EngineControl control,
      Analyzer.Source source,
      DatabaseSchema schema,
      List<TableInfo> all,
      boolean checksPseudoColumns) {
    this.control = control;
    this.source = source;
    this.schema = schema;
    this.checksPseudoColumns = checksPseudoColumns;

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
      }
    }
  }

  boolean checksPseudoColumns() {
    return checksPseudoColumns;
  }

  /**
   * Whether a row may pass a CHECK under the settings of a scope, and fail it under the fixed ones.
   */
  boolean affectsChecks(String scope) {
    return SessionScope.isOne(scope)
        && control.affectsRows(SessionScope.settingsOf(scope))
        && control.workspaces().hasUnstableChecks();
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
    return name.equals("pg_sequences") || schema.sequences().contains(name);
  }

  /** Whether a statement names a table or a view. */
  boolean readsRows(Tokens tokens) {
    return tokens.has("FROM") && any(tokens, name -> tables.contains(name) || isView(name));
  }

  private boolean any(Tokens tokens, Predicate<String> test) {
    return tokens.list().stream()
        .anyMatch(token -> token.isName() && test.test(Rewriter.stored(token)));
  }

  EngineControl.FunctionKind function(String name) {
    return source.function(name);
  }
}
