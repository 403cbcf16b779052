package dev.lockstep.cli.sql.script;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether an INSERT may draw from a sequence. Such a statement is not sent in a batch. A
 * batch that fails is sent again and would draw other numbers, but scripts refer to their rows by
 * the numbers that they expect.
 */
@NullMarked
final class NumberedColumns {
  private static final Pattern WORD = Pattern.compile(DumpRules.WORD);
  private static final Pattern SEQUENCE = DumpRules.statement("\\bNEXT(?:VAL\\b| VALUE FOR\\b)");
  private static final Pattern DEFAULT = DumpRules.statement("\\bDEFAULT(?:\\s*[,)]| VALUES\\b)");

  private final Connection connection;
  private final Map<String, Set<String>> byTable = new HashMap<>();

  NumberedColumns(Connection connection) {
    this.connection = connection;
  }

  /** Called when a table may have changed. */
  void forget() {
    byTable.clear();
  }

  /**
   * Checks an INSERT.
   *
   * @param columns its list of columns; null if it has none
   */
  boolean mayDraw(String sql, String table, @Nullable String columns) throws SQLException {
    if (SEQUENCE.matcher(sql).find() || DEFAULT.matcher(sql).find()) {
      return true;
    } else if (columns == null) {
      return false;
    }
    Set<String> numbered = byTable.get(table);
    if (numbered == null) {
      numbered = read(names(table));
      byTable.put(table, numbered);
    }
    return !numbered.isEmpty() && !names(columns).containsAll(numbered);
  }

  /** Without a schema, this includes the tables of that name in all schemas. */
  private Set<String> read(List<String> table) throws SQLException {
    int last = table.size() - 1;
    String schema = last == 0 ? null : table.get(last - 1);
    Set<String> numbered = new HashSet<>();
    try (ResultSet column =
        connection.getMetaData().getColumns(null, schema, table.get(last), null)) {
      while (column.next()) {
        if ("YES".equals(column.getString("IS_AUTOINCREMENT"))
            || SEQUENCE.matcher(String.valueOf(column.getString("COLUMN_DEF"))).find()) {
          numbered.add(column.getString("COLUMN_NAME"));
        }
      }
    }
    return numbered;
  }

  /** The identifiers of a text, as the engine stores them. */
  private List<String> names(String text) {
    return WORD.matcher(text).results().map(word -> stored(word.group())).toList();
  }

  private String stored(String name) {
    if (name.startsWith("\"")) {
      return name.substring(1, name.length() - 1).replace("\"\"", "\"");
    }
    return name.toLowerCase(Locale.ROOT);
  }
}
