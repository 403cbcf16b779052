package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.LockTargets;
import dev.lockstep.sql.server.engine.RowLock;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Makes the {@link Locking} of statements, for one state of the schema. */
@NullMarked
final class LockFinder {
  private static final String[] JOINS = {
    "JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL", "ON", "USING", ","
  };
  private static final String[] CLAUSES = {"WHERE", "ORDER", "LIMIT", "OFFSET", "FETCH", "FOR"};
  private final DatabaseSchema schema;
  private final KnownTables tables;
  private final LockTargets targets;
  private final Map<String, List<TableInfo>> byName;

  /** A table in a FROM clause, and the name by which columns refer to it. */
  private record Item(TableInfo table, int first, int last) {}

  LockFinder(DatabaseSchema schema, List<TableInfo> all, KnownTables tables) {
    this.schema = schema;
    this.tables = tables;
    targets = new LockTargets(schema, all);
    byName = all.stream().collect(Collectors.groupingBy(TableInfo::name));
  }

  /** The mode of the locking clause that begins at a token; null if none does. */
  private static RowLock.@Nullable Mode modeAt(Tokens tokens, int at) {
    if (!tokens.is(at, "FOR")) {
      return null;
    } else if (tokens.is(at + 1, "SHARE")
        || (tokens.is(at + 1, "KEY") && tokens.is(at + 2, "SHARE"))) {
      return RowLock.Mode.SHARE;
    } else if (tokens.is(at + 1, "NO") && tokens.is(at + 2, "KEY")) {
      return RowLock.Mode.NO_KEY_UPDATE;
    }
    return tokens.is(at + 1, "UPDATE") ? RowLock.Mode.UPDATE : null;
  }

  private static List<Integer> clauses(Tokens tokens) {
    return IntStream.range(0, tokens.size())
        .filter(at -> modeAt(tokens, at) != null)
        .boxed()
        .toList();
  }

  /** Locks on all tables that the locking queries in a statement or a function's body name. */
  Set<RowLock> wholeTables(Tokens tokens) {
    Set<RowLock> locks = new HashSet<>();
    for (int clause : clauses(tokens)) {
      int first = clause;
      while (first > 0
          && tokens.get(first - 1).depth() >= tokens.get(clause).depth()
          && !tokens.is(first - 1, ";")) {
        first--;
      }
      addNamed(
          tokens.list().subList(first, clause),
          Objects.requireNonNull(modeAt(tokens, clause)),
          locks,
          new HashSet<>());
    }
    return locks;
  }

  /** With {@code CASCADE}, all. */
  Set<String> tablesNamedIn(Tokens tokens) {
    Set<RowLock> locks = new HashSet<>();
    addNamed(tokens.list(), RowLock.Mode.WRITE, locks, new HashSet<>());
    if (tokens.is(tokens.size() - 1, "CASCADE")
        && !tokens.is(tokens.size() - 2, "DELETE", "UPDATE")) {
      byName
          .values()
          .forEach(all ->
              all.forEach(
                  table -> locks.add(targets.whole(table.qualified(), RowLock.Mode.WRITE))));
    }
    return locks.stream().map(RowLock::table).collect(Collectors.toSet());
  }

  private void addNamed(
      List<Token> tokens, RowLock.Mode mode, Set<RowLock> locks, Set<String> seen) {
    for (Token token : tokens) {
      String name = token.isName() ? Rewriter.stored(token) : "";
      if (seen.add(name)) {
        byName
            .getOrDefault(name, List.of())
            .forEach(table -> locks.add(targets.whole(table.qualified(), mode)));
        for (String source :
            schema.views().contains(name)
                ? schema.routines().getOrDefault(name, Set.of())
                : Set.<String>of()) {
          try {
            addNamed(Lexer.lenient(source), mode, locks, seen);
          } catch (RefusedSql e) {
            continue; // a statement that uses this view is refused
          }
        }
      }
    }
  }

  /**
   * Finds the locks of a statement.
   *
   * @param ofCode those of the functions and triggers that it runs
   */
  Locking of(Tokens tokens, String inSchema, @Nullable SingleWrite write, Set<RowLock> ofCode) {
    Set<RowLock> whole = new HashSet<>(ofCode);
    List<Integer> clauses = clauses(tokens);
    List<Item> items =
        clauses.size() == 1 && tokens.get(clauses.get(0)).depth() == 0
            ? items(tokens, inSchema)
            : List.of();
    if (!items.isEmpty()) {
      return ofQuery(tokens, clauses.get(0), items, whole);
    }
    whole.addAll(wholeTables(tokens));
    boolean recorded = !whole.isEmpty();
    if (write != null && write.mayLockWithoutWriting()) {
      whole.add(targets.whole(write.table.qualified(), RowLock.Mode.WRITE));
    }
    return new Locking(whole, List.of(), null, recorded);
  }

  /** The tables of a plain SELECT; none if it has another form or reads anything else. */
  private List<Item> items(Tokens tokens, String inSchema) {
    int size = tokens.size();
    int from = tokens.find(0, size, 0, "FROM");
    int end = tokens.find(from, size, 0, CLAUSES);
    if (!tokens.is(0, "SELECT")
        || from == 1
        || tokens.is(1, "DISTINCT")
        || tokens.find(from, end, 0, "[") < end
        || tokens.find(0, size, 0, "GROUP", "HAVING", "UNION", "INTERSECT", "EXCEPT", "MINUS")
            < size) {
      return List.of();
    }
    List<Item> items = new ArrayList<>();
    for (int at = from; at < end; at = tokens.find(at + 1, end, 0, ",", "JOIN")) {
      int name = tokens.is(at + 1, "ONLY") ? at + 2 : at + 1;
      Inserts.Target target = Inserts.target(tokens.list(), name, inSchema, tables);
      int alias = tokens.is(target.next(), "AS") ? target.next() + 1 : target.next();
      boolean hasAlias = alias < end && tokens.isName(alias) && !tokens.is(alias, JOINS);
      int next = hasAlias ? alias + 1 : target.next();
      TableInfo table = target.tableOrNull();
      if (table == null || (next < end && !tokens.is(next, JOINS))) {
        return List.of();
      }
      items.add(new Item(table, hasAlias ? alias : name, next - 1));
    }
    return items;
  }

  private Locking ofQuery(Tokens tokens, int clause, List<Item> items, Set<RowLock> whole) {
    boolean recorded =
        !whole.isEmpty()
            || IntStream.range(0, tokens.size()).anyMatch(at -> Limits.isLimit(tokens, at));

    int of = tokens.find(clause, tokens.size(), 0, "OF");
    List<String> only =
        IntStream.range(of, tokens.size())
            .filter(tokens::isName)
            .mapToObj(at -> Rewriter.stored(tokens.get(at)))
            .toList();
    List<RowLock> keyed = new ArrayList<>();
    List<String> columns = new ArrayList<>();
    for (Item item : items) {
      if (only.isEmpty() || only.contains(Rewriter.stored(tokens.get(item.last)))) {
        RowLock lock =
            targets.whole(item.table.qualified(), Objects.requireNonNull(modeAt(tokens, clause)));
        List<String> key = targets.key(item.table.qualified());
        String prefix = tokens.text(item.first, item.last + 1) + ".";
        if (key.isEmpty()) {
          whole.add(lock);
        } else {
          keyed.add(lock);
          columns.add(LockTargets.text(prefix, key));
        }
      }
    }
    String hidden = columns.stream().map(each -> ", " + each + " ").collect(Collectors.joining());
    String query =
        tokens.with(List.of(tokens.append(tokens.find(0, tokens.size(), 0, "FROM") - 1, hidden)));
    return new Locking(whole, keyed, query, recorded);
  }
}
