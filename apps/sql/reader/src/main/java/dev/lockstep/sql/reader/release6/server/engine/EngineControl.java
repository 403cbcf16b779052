package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What version 2 of the SQL rules needs of an engine: its catalogue, its sequences, and a clock and
 * random numbers that the group sets. Methods that change the database are called while no
 * transaction is open.
 */
@NullMarked
public interface EngineControl {
  /** On PostgreSQL, the schema of the objects that Lockstep adds, and the name of its triggers. */
  String OWN_SCHEMA = "lockstep_owns_this_database";

  /** On H2, the function that takes the place of {@code RANDOM_UUID}. */
  String H2_UUID = "PUBLIC.LOCKSTEP_RANDOM_UUID";

  /** On H2, the function that seeds the following random values from its arguments. */
  String H2_SEED_ROW = "PUBLIC.LOCKSTEP_SEED_ROW";

  /** On H2 under version 3 of the SQL rules, the function that gives a {@link RowLock#key}. */
  String H2_ROW_KEY = "PUBLIC.LOCKSTEP_ROW_KEY";

  /** What a built-in function is, from the least to the most troublesome. */
  enum FunctionKind {
    /** The engine has none of this name. */
    NONE,
    /** Its value follows from its arguments. */
    PURE,
    /** Like {@link #PURE}, but it returns any number of rows. */
    ROWS,
    /** It takes the values of several rows. */
    AGGREGATE,
    /** It has no side effect, but its value may differ between replicas. */
    LOCAL,
    /** It has side effects, or nothing is known of it. */
    VOLATILE
  }

  /**
   * A schema change.
   *
   * @param sql ready for the engine
   * @param probe the same with texts such as 'now' replaced by texts that are no times; if that
   *     fails as an invalid time, the change is refused
   * @param positions where sequences stand before it
   */
  record Change(
      String schema,
      String sql,
      @Nullable String probe,
      Map<String, SequenceState> positions,
      long timeMicros,
      long seed) {}

  /**
   * Adds the objects that the rules need. Once after {@link Engine#clear}.
   *
   * @param earlier what was defined under version 1 of the rules, as a checkpoint repeats it
   */
  void install(List<Change> earlier) throws SQLException;

  /** Adds what version 3 of the rules needs. Once after {@link #install}; a refresh follows. */
  default void installVersion3() throws SQLException {
    throw new SQLException("the engine does not support version 3 of the SQL rules", "0A000");
  }

  /** Refuses a change if its {@link Change#probe} fails as an invalid time. Changes nothing. */
  default void probe(Change change) throws SQLException {}

  /**
   * By partition, the table above it that hashes an enum. Version 2 of the rules accepted such a
   * table, although the partition of a row depends on an OID and so differs between databases.
   */
  default Map<String, String> placedByOid() {
    return Map.of();
  }

  /**
   * Makes a schema change if the database can be checkpointed afterwards; else changes nothing.
   *
   * @param withoutRows its text as a checkpoint repeats it
   */
  void define(Change change, String withoutRows) throws SQLException;

  /** Repeats a schema change of a checkpoint, on tables without rows. */
  void redefine(Change change) throws SQLException;

  /** Reads the schema after it has changed, and prepares new tables for recording. */
  DatabaseSchema refresh(List<TableInfo> tables) throws SQLException;

  /** All sequences, including those of identity columns, by name. */
  Map<String, SequenceState> sequences() throws SQLException;

  /** What the built-in functions with a name, as it is stored, are at worst. */
  FunctionKind function(String name) throws SQLException;

  /** Whether a name, as it is stored, stands for tables in which the engine describes itself. */
  boolean isCatalog(String name);

  /** A text of the catalogue as it would read without Lockstep's functions. */
  String withoutOwnFunctions(String text);

  /** Adds what version 4 of the rules needs, which changes only PostgreSQL. A refresh follows. */
  default void installVersion4() throws SQLException {}

  /** Whether it is PostgreSQL under version 4 of the rules. Only then are the next four called. */
  default boolean isVersion4() {
    return false;
  }

  /** Begins the transaction of a lease. No other one is open. */
  default OuterTransaction beginOuter() throws SQLException {
    throw new SQLException("only PostgreSQL changes its schema in transactions", "0A000");
  }

  /**
   * The objects of the schema, by names that are the same on all replicas. The text of each changes
   * with its definition, and means nothing to another replica.
   */
  default Map<String, String> objects() throws SQLException {
    return Map.of();
  }

  /** Whether a qualified name is that of a view. */
  default boolean isView(String name) {
    return false;
  }

  /** Whether these settings can change the text of a stored value, or what a constraint says. */
  default boolean affectsRows(Map<String, String> settings) {
    return false;
  }

  /** May be called before {@link #install}. */
  default DatabaseLocale locale() throws SQLException {
    return DatabaseLocale.C;
  }

  /** Adds the objects of version 5 of the SQL rules, after those of version 4. */
  default void installVersion5() throws SQLException {}

  /** Whether it has them; only PostgreSQL does. */
  default boolean isVersion5() {
    return false;
  }

  /** Only if {@link #isVersion5}. */
  default PostgresWorkspaces workspaces() {
    throw new UnsupportedOperationException("only PostgreSQL has workspaces");
  }
}
