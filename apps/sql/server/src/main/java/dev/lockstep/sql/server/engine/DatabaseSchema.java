package dev.lockstep.sql.server.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the planner needs to know of a database beyond the columns of its tables. Tables and
 * sequences are named by their quoted, qualified names.
 *
 * @param expressions what the engine evaluates when it writes a column
 * @param uniqueColumns by table, the columns on which a unique or exclusion constraint depends
 * @param parents by partition or inheriting table, the tables that it is part of
 * @param triggers by table, the names of the functions that its triggers call
 * @param routines by unqualified name, the source of functions and views
 * @param sequences the unqualified names of all sequences
 */
@NullMarked
public record DatabaseSchema(
    List<Expression> expressions,
    Map<String, Set<String>> uniqueColumns,
    List<Reference> references,
    Map<String, Set<String>> parents,
    Map<String, Set<String>> triggers,
    Map<String, Set<String>> routines,
    Set<String> views,
    Set<String> sequences) {

  /**
   * A default or an identity.
   *
   * @param sql empty for an identity
   * @param sequence the sequence, if the value is simply its next one
   */
  public record Expression(String table, String column, String sql, @Nullable String sequence) {}

  /**
   * A foreign key, or a deferrable unique constraint if there is no parent.
   *
   * @param cascades whether a change of the parent changes the child
   * @param conversions for each column, what follows a value so that it is compared with the type
   *     and the collation of the parent's column; mostly empty
   */
  public record Reference(
      String child,
      List<String> columns,
      @Nullable String parent,
      List<String> parentColumns,
      boolean cascades,
      boolean deferrable,
      List<String> conversions) {}

  /** An empty one whose collections can be filled. */
  static DatabaseSchema empty() {
    return new DatabaseSchema(
        new ArrayList<>(),
        new HashMap<>(),
        new ArrayList<>(),
        new HashMap<>(),
        new HashMap<>(),
        new HashMap<>(),
        new HashSet<>(),
        new HashSet<>());
  }

  static void put(Map<String, Set<String>> into, String key, String value) {
    into.computeIfAbsent(key, absent -> new TreeSet<>()).add(value);
  }

  /** Whether a table is another one, or a part of it. */
  public boolean isPartOf(String table, String whole) {
    return table.equals(whole)
        || parents.getOrDefault(table, Set.of()).stream().anyMatch(each -> isPartOf(each, whole));
  }

  /** Tells whether several rows of a table can have the same primary key within a transaction. */
  public Predicate<TableInfo> hasDeferrableKey() {
    List<Reference> keys = references.stream().filter(each -> each.parent() == null).toList();
    return table ->
        keys.stream()
            .anyMatch(each ->
                each.columns().equals(table.primaryKey())
                    && isPartOf(table.qualified(), each.child()));
  }

  /** The quoted, qualified form of a name. */
  public static String name(String... parts) {
    return Arrays.stream(parts).map(Dialect::quoted).collect(Collectors.joining("."));
  }

  /**
   * A row can be reached through its partition or through a table above it. So all tables of a
   * hierarchy share one name, that of its first table without a parent.
   */
  Map<String, String> roots() {
    Map<String, Set<String>> neighbours = new HashMap<>();
    parents.forEach((part, above) ->
        above.forEach(parent -> {
          put(neighbours, part, parent);
          put(neighbours, parent, part);
        }));
    Map<String, String> roots = new HashMap<>();
    for (String top : new TreeSet<>(neighbours.keySet())) {
      Deque<String> open = new ArrayDeque<>(parents.containsKey(top) ? List.of() : List.of(top));
      while (!open.isEmpty()) {
        String next = open.pop();
        if (roots.putIfAbsent(next, top) == null) {
          open.addAll(neighbours.getOrDefault(next, Set.of()));
        }
      }
    }
    return roots;
  }
}
