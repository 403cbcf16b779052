package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The built-in types, whose OIDs are the same on all replicas. */
@NullMarked
record TypeTable(Map<String, PgType> byName, Map<Integer, PgType> byOid) {
  static TypeTable load(SqlSession session) throws SQLException {
    String query =
        "SELECT oid::int4, typname::text, typlen::int4, typelem::int4 FROM pg_catalog.pg_type WHERE typnamespace = 11 AND oid < 16384 ORDER BY typlen < 0 AND typelem <> 0, oid";
    TypeTable table = new TypeTable(new HashMap<>(), new HashMap<>());
    for (Object[] row : session.execute(SqlStatement.of(query)).rowsOrNull().rows()) {
      String name = (String) row[1];
      PgType type =
          new PgType(
              (Integer) row[0],
              name,
              (Integer) row[2],
              name.startsWith("_") ? table.byOid.get((Integer) row[3]) : null);
      table.byName.put(name, type);
      table.byOid.put(type.oid(), type);
    }

    return table;
  }

  PgType named(String builtIn) {
    return Objects.requireNonNull(byName.get(builtIn), builtIn);
  }
}
