package dev.lockstep.sql.tests.differential;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A statement, and what SQL defines about its answer. By default the rows are defined as a
 * multiset, and so are the labels, the update count and the SQLState.
 */
final class Sql {
  /** Surrounds the literal of a parameter in generated text; see {@link Type#parameter}. */
  static final String MARK = "\u0001";

  /** What a statement may change. */
  enum Kind {
    QUERY,
    CHANGE,
    DDL
  }

  final Kind kind;
  final String text;

  /** The text with literals in place of parameters. */
  final String inlined;

  final List<Object> parameters = new ArrayList<>();

  /** Labels, in lower case, of the columns in which only NULL and not NULL can be compared. */
  final Set<String> openLabels = new HashSet<>();

  /** How many leading columns have a defined order. */
  int sortedColumns;

  /** False if the engine chooses which rows it returns, as with LIMIT without a total order. */
  boolean rowsDefined = true;

  /** Whether the engine chooses which row it looks at first, and so which violation it reports. */
  boolean scans;

  /** An error that either side may report without the other; empty for none. */
  String optionalState = "";

  /** The columns to fetch with {@code getGeneratedKeys}. */
  String[] generatedKeys = {};

  private Sql(Kind kind, String marked) {
    this.kind = kind;
    StringBuilder withMarkers = new StringBuilder();
    StringBuilder withLiterals = new StringBuilder();
    String[] parts = marked.split(MARK, -1);
    for (int i = 0; i < parts.length; i++) {
      boolean parameter = i % 2 == 1;
      withMarkers.append(parameter ? "?" : parts[i]);
      withLiterals.append(parts[i]);
      if (parameter) {
        parameters.add(Type.valueOfLiteral(parts[i]));
      }
    }
    text = withMarkers.toString();
    inlined = withLiterals.toString();
  }

  static Sql query(String marked) {
    return new Sql(Kind.QUERY, marked);
  }

  static Sql change(String marked) {
    return new Sql(Kind.CHANGE, marked);
  }

  static Sql ddl(String text) {
    return new Sql(Kind.DDL, text).scanning();
  }

  Sql sorted(int columns) {
    sortedColumns = columns;
    return this;
  }

  Sql anyRows() {
    rowsDefined = false;
    return this;
  }

  Sql scanning() {
    scans = true;
    return this;
  }

  Sql mayFailWith(String state) {
    optionalState = state;
    return this;
  }

  Sql open(String label) {
    openLabels.add(label);
    return this;
  }

  /** Declares that the result may hold the open columns of a table under their own names. */
  Sql showing(Table table) {
    table.columns.stream().filter(column -> column.open).forEach(column -> open(column.label()));
    return this;
  }

  /** The first words, which name the form of the statement in a summary. */
  String form() {
    Matcher words =
        Pattern.compile("^(alter table|alter \\w+|create \\w+|drop \\w+|\\w+)").matcher(text);
    return words.find() ? words.group() : "select";
  }
}
