package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A connection's prepared statements, within a share of the heap. The one without a name is
 * replaced by the next.
 */
@NullMarked
final class PreparedStatements {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 64;

  private final Map<String, Prepared> byName = new HashMap<>();
  private long bytes;

  void add(String name, Prepared statement) throws SQLException {
    if (name.isEmpty()) {
      byName.put(name, statement);
    } else if (byName.containsKey(name)) {
      throw Errors.of("42P05", "prepared statement \"" + name + "\" already exists");
    } else if (bytes + size(name, statement) > BYTES_MAX) {
      throw Errors.of(
          "54000",
          "this connection's prepared statements take too much memory; close some, or give the front a larger heap");
    } else {
      byName.put(name, statement);
      bytes += size(name, statement);
    }
  }

  Prepared get(String name) throws SQLException {
    Prepared found = byName.get(name);
    if (found == null) {
      throw Errors.of("26000", "prepared statement \"" + name + "\" does not exist");
    }
    return found;
  }

  void remove(String name) {
    Prepared removed = byName.remove(name);
    bytes -= removed == null ? 0 : size(name, removed);
  }

  void clear() {
    byName.clear();
    bytes = 0;
  }

  private static long size(String name, Prepared statement) {
    return name.isEmpty() ? 0 : name.length() + statement.bytes;
  }
}
