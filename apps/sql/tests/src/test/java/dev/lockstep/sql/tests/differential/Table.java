package dev.lockstep.sql.tests.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The model of a table. It changes only after a statement has succeeded. */
final class Table {
  /** The model of a column. */
  static final class Column {
    String name;
    Type type;

    /** The enum or domain that the column was declared with, or null. */
    Schema.UserType userType;

    boolean notNull;
    boolean hasDefault;

    /** Whether it is or ever was part of a unique key or a foreign key. */
    boolean key;

    /** Whether statements cannot write it. */
    boolean generated;

    /**
     * Whether its values may rightly differ between two databases. Such a column is never used in
     * an expression, so that the difference does not spread.
     */
    boolean open;

    /** The source of its default, or null. */
    Counter counter;

    /** The table whose first key column it refers to, or null. */
    Table references;

    /** Its values at the last comparison, if it is open. */
    List<Object> seen = List.of();

    Column(String name, Type type) {
      this.name = name;
      this.type = type;
    }

    boolean isIdentity() {
      return counter != null && counter.name.isEmpty();
    }

    String label() {
      return Schema.unquoted(name).toLowerCase(Locale.ROOT);
    }
  }

  /** Empty, or a name followed by a dot. */
  String schema = "";

  String name;
  final List<Column> columns = new ArrayList<>();
  final List<Column> primaryKey = new ArrayList<>();

  /** Null if the engine chose it. */
  String primaryKeyName;

  final List<String> constraints = new ArrayList<>();
  final List<String> indexes = new ArrayList<>();

  /** Whether it has or had a foreign key. With two, the order of cascades could matter. */
  boolean isChild;

  /** Its rows on the plain engine at the last comparison. */
  Answer contents = Answer.done(-1);

  Table(String name) {
    this.name = name;
  }

  List<Column> columns(Predicate<Column> wanted) {
    return columns.stream().filter(wanted).toList();
  }

  /** The primary key if it is one integer column with defined values, or null. */
  Column simpleKey() {
    return primaryKey.size() == 1 && !primaryKey.get(0).open && primaryKey.get(0).type.isInteger()
        ? primaryKey.get(0)
        : null;
  }

  boolean hasIdentity() {
    return columns.stream().anyMatch(Column::isIdentity);
  }

  static String names(List<Column> columns) {
    return columns.stream().map(column -> column.name).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return schema + name;
  }
}
