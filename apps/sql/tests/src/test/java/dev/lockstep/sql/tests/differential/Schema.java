package dev.lockstep.sql.tests.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The model of everything that a seed has created, and the source of new names. */
final class Schema {
  private static final List<String> OBJECT_NAMES =
      List.of("engine_", "server", "now", "\"Order %d\"", "\"Größe%d\"", "\"a.b%d\"", "\"it's%d\"");
  private static final List<String> COLUMN_NAMES =
      List.of(
          "engine",
          "server",
          "linked",
          "pg_rating",
          "uuid",
          "rand",
          "expand",
          "language",
          "nextval",
          "random",
          "now",
          "yesterday",
          "version",
          "\"select\"",
          "\"Two Words\"",
          "\"a\"\"b\"",
          "\"Größe\"",
          "\"limit\"",
          "\"date\"",
          "\"a?\"");

  /** An enum, which has labels, or a domain. */
  static final class UserType {
    String name;
    final List<String> labels = new ArrayList<>();
    final List<String> constraints = new ArrayList<>();

    UserType(String name) {
      this.name = name;
    }
  }

  /** A view of the given tables. Its columns have defined values. */
  record View(String name, List<Table.Column> columns, List<Table> sources) {}

  final List<Table> tables = new ArrayList<>();

  /** Tables that only {@link PhysicalOrder} changes. */
  final List<Table> orderTables = new ArrayList<>();

  /** Tables that only the generator which made them changes. */
  final List<Table> otherTables = new ArrayList<>();

  final List<View> views = new ArrayList<>();
  final List<Counter> sequences = new ArrayList<>();
  final List<UserType> types = new ArrayList<>();
  final List<String> schemas = new ArrayList<>();

  private final Dice dice;
  private int names;
  private long starts;

  Schema(Dice dice) {
    this.dice = dice;
  }

  List<Table> allTables() {
    return Stream.of(tables, orderTables, otherTables).flatMap(List::stream).toList();
  }

  /** A table and those that a cascade from it can reach. */
  List<Table> withDescendants(Table table) {
    List<Table> found = new ArrayList<>(List.of(table));
    for (Table other : tables) {
      if (other.columns.stream().anyMatch(column -> found.contains(column.references))) {
        found.add(other);
      }
    }
    return found;
  }

  /** Removes a dropped table and what was dropped with it. */
  void forget(Table table) {
    tables.remove(table);
    views.removeIf(view -> view.sources.contains(table));
    table.columns.forEach(this::forgetSerial);
    tables.forEach(other ->
        other
            .columns(column -> column.references == table)
            .forEach(column -> column.references = null));
  }

  void forgetSerial(Table.Column column) {
    sequences.removeIf(sequence -> sequence.owned && sequence == column.counter);
  }

  String newName(String prefix) {
    names++;
    String stem =
        dice.has(Dice.Feature.AWKWARD_NAMES) && dice.percent(25) ? dice.pick(OBJECT_NAMES) : prefix;
    return stem.contains("%") ? stem.formatted(names) : stem + names;
  }

  String newSchemaName() {
    return "area" + ++names;
  }

  String newColumnName(Table table) {
    if (dice.has(Dice.Feature.AWKWARD_NAMES) && dice.percent(25)) {
      String name = dice.pick(COLUMN_NAMES);
      if (table.columns.stream().noneMatch(column -> column.name.equals(name))) {
        return name;
      }
    }
    return "c" + ++names;
  }

  /** A number far above all that sequences have given, so that gaps cannot decide a collision. */
  long newStart() {
    return ++starts * 1_000_000;
  }

  /** Schemas have plain names, so the first dot ends one. */
  static String withoutSchema(String name) {
    return name.replaceFirst("^\\w+\\.", "");
  }

  static String unquoted(String name) {
    return name.startsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }
}
