package dev.lockstep.sql.wire;

import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/** A connection's prepared statements. The one without a name is replaced by the next. */
@NullMarked
final class PreparedStatements {
  private final Kept<Prepared> byName;

  PreparedStatements(Memory memory) {
    byName = new Kept<>(memory);
  }

  void add(String name, Prepared statement) throws SQLException {
    if (!name.isEmpty() && byName.has(name)) {
      throw Errors.of("42P05", "prepared statement \"" + name + "\" already exists");
    }
    byName.put(name, statement, statement.bytes);
  }

  Prepared get(String name) throws SQLException {
    Prepared found = byName.get(name);
    if (found == null) {
      throw Errors.of("26000", "prepared statement \"" + name + "\" does not exist");
    }
    return found;
  }

  void remove(String name) {
    byName.remove(name);
  }

  void clear() {
    byName.clear();
  }
}
