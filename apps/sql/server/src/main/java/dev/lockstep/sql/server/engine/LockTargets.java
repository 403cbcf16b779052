package dev.lockstep.sql.server.engine;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Says how {@link RowLock}s name rows. A row can be reached through its partition or through a
 * table above it, so all tables of a hierarchy share one name and one key.
 */
@NullMarked
public final class LockTargets {
  private final DatabaseSchema schema;
  private final Map<String, TableInfo> tables = new HashMap<>();

  /** By table, the tables without a parent in its hierarchy; several with multiple inheritance. */
  private final Map<String, SortedSet<String>> roots = new HashMap<>();

  /** For one state of the schema. */
  public LockTargets(DatabaseSchema schema, List<TableInfo> all) {
    this.schema = schema;
    all.forEach(table -> tables.put(table.qualified(), table));
    Map<String, Set<String>> neighbours = new HashMap<>();
    schema
        .parents()
        .forEach((part, parents) ->
            parents.forEach(parent -> {
              DatabaseSchema.put(neighbours, part, parent);
              DatabaseSchema.put(neighbours, parent, part);
            }));
    for (String table : neighbours.keySet()) {
      SortedSet<String> found = new TreeSet<>();
      for (Deque<String> open = new ArrayDeque<>(List.of(table)); !open.isEmpty(); ) {
        String next = open.pop();
        if (roots.putIfAbsent(next, found) == null) {
          open.addAll(neighbours.getOrDefault(next, Set.of()));
          if (!schema.parents().containsKey(next)) {
            found.add(next);
          }
        }
      }
    }
  }

  /** The lock on all rows of a table, which is given by its qualified name. */
  public RowLock whole(String table, RowLock.Mode mode) {
    SortedSet<String> above = roots.get(table);
    return new RowLock(above == null ? table : above.first(), RowLock.WHOLE, mode);
  }

  /** The columns that name a row of a table; none if it can be locked only as a whole. */
  public List<String> key(String table) {
    SortedSet<String> above = roots.get(table);
    TableInfo own = tables.get(table);
    TableInfo root = above == null ? own : above.size() == 1 ? tables.get(above.first()) : null;
    return own != null && root != null && RowWriter.isStored(own, root.primaryKey())
        ? root.primaryKey()
        : List.of();
  }

  /** The foreign keys that rows written to a table may have. */
  public List<DatabaseSchema.Reference> references(TableInfo table) {
    List<String> columns = table.columns().stream().map(TableInfo.Column::name).toList();
    return schema.references().stream()
        .filter(each -> each.parent() != null && overlap(table.qualified(), each.child()))
        .filter(each -> columns.containsAll(each.columns()))
        .sorted(Comparator.comparing(Object::toString))
        .toList();
  }

  private boolean overlap(String one, String other) {
    return schema.isPartOf(one, other) || schema.isPartOf(other, one);
  }

  /**
   * A PostgreSQL subquery for the text of the key of the row to which a foreign key refers.
   *
   * @param reference whose parent has a {@link #key}
   * @param values an expression for each column of the foreign key
   */
  public String parentKey(DatabaseSchema.Reference reference, List<String> values) {
    String parent = Objects.requireNonNull(reference.parent());
    // The parent's columns get other names, so that they cannot hide those of the child.
    StringJoiner columns = new StringJoiner(", ").add(text("", key(parent)) + " AS lockstep_key");
    StringJoiner condition = new StringJoiner(" AND ");
    for (int i = 0; i < values.size(); i++) {
      columns.add(Dialect.quoted(reference.parentColumns().get(i)) + " AS lockstep_" + i);
      condition.add("lockstep_" + i + " = " + values.get(i) + reference.conversions().get(i));
    }
    return "(SELECT min(lockstep_key) FROM (SELECT %s FROM %s) lockstep_parent WHERE %s)"
        .formatted(columns, parent, condition);
  }

  /** A PostgreSQL expression for the text of a key, whose columns are named with a prefix. */
  public static String text(String prefix, List<String> key) {
    return "ROW(" + list(prefix, key) + ")::text";
  }

  /** Quoted names, each with a prefix, between commas. */
  public static String list(String prefix, List<String> columns) {
    return columns.stream()
        .map(each -> prefix + Dialect.quoted(each))
        .collect(Collectors.joining(", "));
  }
}
