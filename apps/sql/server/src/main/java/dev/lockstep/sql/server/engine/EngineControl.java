package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the SQL rules need of an engine: its catalogue, its sequences, and a clock and random
 * numbers that the group sets.
 */
@NullMarked
public interface EngineControl {
  /** The schema of the objects that Lockstep adds, and the name of its triggers. */
  String OWN_SCHEMA = "lockstep_owns_this_database";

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
   * @param isLocal whether it changes only relations that it locks against other definitions, and
   *     renames none
   */
  record Change(
      String schema,
      String sql,
      @Nullable String probe,
      Map<String, SequenceState> positions,
      long timeMicros,
      long seed,
      boolean isLocal) {}

  /** Refuses a change if its {@link Change#probe} fails as an invalid time. Changes nothing. */
  void probe(Change change) throws SQLException;

  /**
   * By partition, the table above it that hashes an enum. A migrated database may have such a
   * table, although the partition of a row depends on an OID and so differs between databases.
   */
  Map<String, String> placedByOid();

  /** Makes a schema change if the database can be checkpointed afterwards; else changes nothing. */
  void define(Change change) throws SQLException;

  /** Repeats a schema change of a checkpoint, on tables without rows. */
  void redefine(Change change) throws SQLException;

  /** The schema may have changed in another way than by the last {@link #define}. */
  void forgetCatalog();

  /** Reads the schema after it has changed, and prepares new tables for recording. */
  DatabaseSchema refresh(List<TableInfo> tables) throws SQLException;

  /**
   * All sequences, including those of identity columns, by name.
   *
   * @param before stands for those that the last definition has left alone
   */
  Map<String, SequenceState> sequences(Map<String, SequenceState> before) throws SQLException;

  /** The qualified names of the sequences, by the file that lasts until one is changed. */
  Map<Long, String> sequencesByFile();

  /** What the built-in functions with a name, as it is stored, are at worst. */
  FunctionKind function(String name) throws SQLException;

  /** Whether a name, as it is stored, stands for tables in which the engine describes itself. */
  boolean isCatalog(String name);

  /** A text of the catalogue as it would read without Lockstep's functions. */
  String withoutOwnFunctions(String text);

  /**
   * Begins one. No statement of another transaction runs until it ends.
   *
   * @param lockMillis how long it waits for a lock; 0 for no limit
   */
  PostgresOuterTransaction beginOuter(int lockMillis) throws SQLException;

  /**
   * The objects of the schema, by names that are the same on all replicas. The text of each changes
   * with its definition, and means nothing to another replica.
   */
  Map<String, String> objects() throws SQLException;

  /** Of the tables at the last {@link #refresh}, sorted by their qualified names. */
  List<TableShape> shapes() throws SQLException;

  /** Whether a qualified name is that of a view. */
  boolean isView(String name);

  /** Whether these settings can change the text of a stored value, or what a constraint says. */
  boolean affectsRows(Map<String, String> settings);

  /** May be called before {@link Engine#clear}. */
  DatabaseLocale locale() throws SQLException;

  /**
   * Of the server. May be called before {@link Engine#clear}.
   *
   * @throws SQLException also if it is not supported
   */
  int majorVersion() throws SQLException;

  /** What the committee's transactions need. */
  PostgresWorkspaces workspaces();
}
