package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.SqlParameter;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What version 2 of the SQL rules needs of a transaction. One thread at a time. */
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
  default void planForValues() throws SQLException {}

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
   * covered. Only under version 3 of the SQL rules.
   *
   * @param changes those rows; null if they were too many
   */
  default Set<RowLock> locks(@Nullable RowChanges changes) throws SQLException {
    throw new UnsupportedOperationException(
        "the engine does not support version 3 of the SQL rules");
  }

  /** Like {@link #locks} after a recording, but very many rows may lock their tables whole. */
  default Set<RowLock> escalatedLocks(@Nullable RowChanges changes) throws SQLException {
    return locks(changes);
  }

  /**
   * What PostgreSQL makes of a statement with parameters of these types. Nothing is executed. Only
   * under version 3 of the SQL rules.
   */
  default Resolution resolve(String sql, List<SqlParameter> parameters) throws SQLException {
    throw new UnsupportedOperationException("only PostgreSQL resolves statements");
  }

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

  /**
   * Applies a session's settings, or with none the fixed ones. Only under version 4 of the SQL
   * rules.
   */
  default void useSettings(Map<String, String> settings) throws SQLException {
    throw new UnsupportedOperationException("only PostgreSQL has settings");
  }

  /**
   * Makes functions read their literals again if they last ran under other settings.
   *
   * @param settings as {@link dev.lockstep.sql.reader.release6.message.SessionScope#comment} gives
   *     them
   */
  default void planFunctionsFor(String settings) throws SQLException {}
}
