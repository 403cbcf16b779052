package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/**
 * A transaction that encloses everything else which its engine does until it ends. Transactions and
 * definitions then commit into it, and only one of them may be under way at a time. Service thread
 * only.
 */
@NullMarked
public interface OuterTransaction {
  /** Sets the next savepoint. They count from 1. */
  void savepoint() throws SQLException;

  /** Forgets a savepoint and those after it. */
  void release(int savepoint) throws SQLException;

  /** Returns to a savepoint, which stays. */
  void rollbackTo(int savepoint) throws SQLException;

  /** Checks the deferred constraints and commits; ends it in any case. */
  void commit() throws SQLException;

  /** Ends it without effect. */
  void rollback();
}
