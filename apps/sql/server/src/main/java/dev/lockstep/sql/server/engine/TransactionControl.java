package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlParameter;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What the SQL rules need of a transaction. One thread at a time. */
@NullMarked
public interface TransactionControl {
  /**
   * What statements wrote.
   *
   * @param checksum of the rows, whatever their order
   * @param tables the qualified names of those that were written
   * @param hasRows false if they exceed the limit
   */
  record Recording(long checksum, RowChanges changes, Set<String> tables, boolean hasRows) {}

  /** Sets the time and the seed of random numbers, until the next rollback to a savepoint. */
  void setContext(long timeMicros, long seed) throws SQLException;

  /** Moves sequences. All transactions see that at once, so callers take turns. */
  void position(Map<String, SequenceState> sequences) throws SQLException;

  /** Where the given sequences stand now. */
  Map<String, SequenceState> positions(Map<String, SequenceState> sequences) throws SQLException;

  /**
   * Takes the rows that statements have noted in Lockstep's table, if they have at most so many
   * bytes.
   */
  Recording stopRecording(int bytesMax) throws SQLException;

  /** What PostgreSQL makes of a statement with parameters of these types. Nothing is executed. */
  Resolution resolve(String sql, List<SqlParameter> parameters) throws SQLException;

  /** Applies a session's settings, or with none the fixed ones. */
  void useSettings(Map<String, String> settings) throws SQLException;

  /**
   * Makes functions read their literals again if they last ran under other settings.
   *
   * @param settings as {@link dev.lockstep.sql.message.SessionScope#comment} gives them
   */
  void planFunctionsFor(String settings) throws SQLException;
}
