package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.server.engine.TableInfo;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a plan needs to know of the database. */
@NullMarked
public interface KnownTables {
  /** A table by its names as stored, or null. */
  @Nullable TableInfo findOrNull(String schema, String name);

  /**
   * How many columns the result of a query has.
   *
   * @throws RefusedSql if the engine does not understand it
   */
  int resultColumns(String schema, String sql) throws RefusedSql;
}
