package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlParameter;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the SQL rules need of a transaction. One thread at a time. */
@NullMarked
public interface TransactionControl {
  /**
   * What statements wrote.
   *
   * @param checksum of the rows, whatever their order
   * @param changes null if they exceed the limit
   */
  record Recording(long checksum, @Nullable RowChanges changes) {}

  /** Sets the time and the seed of random numbers, until the next rollback to a savepoint. */
  void setContext(long timeMicros, long seed) throws SQLException;

  /** Lets the engine plan each query for its values, in a transaction that is never repeated. */
  void planForValues() throws SQLException;

  /** Moves sequences. All transactions see that at once, so callers take turns. */
  void position(Map<String, SequenceState> sequences) throws SQLException;

  /** Where the given sequences stand now. */
  Map<String, SequenceState> positions(Map<String, SequenceState> sequences) throws SQLException;

  /** Starts to note the rows that statements write, also through triggers and cascades. */
  void startRecording() throws SQLException;

  /** Stops that, and returns the rows if they have at most so many bytes. */
  Recording stopRecording(int bytesMax) throws SQLException;

  /**
   * The locks that go with the rows which the last {@link #stopRecording} or {@link #apply}
   * covered.
   *
   * @param changes those rows; null if they were too many
   */
  Set<RowLock> locks(@Nullable RowChanges changes) throws SQLException;

  /** What PostgreSQL makes of a statement with parameters of these types. Nothing is executed. */
  Resolution resolve(String sql, List<SqlParameter> parameters) throws SQLException;

  /** Whether no other transaction may run or hold a lock while these changes are applied. */
  boolean needsExclusiveAccess(RowChanges changes);

  /**
   * Whether changes would break a constraint together with what was committed since this snapshot.
   * Called before this transaction has written anything.
   *
   * @param latest a transaction that sees all commits
   */
  boolean conflicts(RowChanges changes, TransactionControl latest) throws SQLException;

  /** Writes the rows as they are, without triggers, cascades or defaults. */
  void apply(RowChanges changes) throws SQLException;

  /** At the end of the transaction: whether applied changes satisfy the deferrable constraints. */
  boolean satisfiesDeferred(RowChanges changes) throws SQLException;

  /** Applies a session's settings, or with none the fixed ones. */
  void useSettings(Map<String, String> settings) throws SQLException;

  /**
   * Makes functions read their literals again if they last ran under other settings.
   *
   * @param settings as {@link dev.lockstep.sql.message.SessionScope#comment} gives them
   */
  void planFunctionsFor(String settings) throws SQLException;
}
