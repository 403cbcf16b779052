package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a plan needs to know of the database. */
@NullMarked
public interface KnownTables {
  /** A table by its names as stored, or null. */
  @Nullable TableInfo findOrNull(String schema, String name);

  /** The columns of a statement's result, none for a change; null if the engine rejects it. */
  @Nullable List<SqlColumn> columnsOrNull(String schema, String sql);
}
