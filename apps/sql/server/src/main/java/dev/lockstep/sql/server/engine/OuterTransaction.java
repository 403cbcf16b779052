package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/**
 * A transaction within which all that its engine does takes place, until it ends. An inner one is a
 * savepoint. One thread at a time.
 */
@NullMarked
public interface OuterTransaction {
  /** Checks the deferred constraints, and commits. It is over also if that fails. */
  void commit() throws SQLException;

  /** Undoes it, unless it is over. */
  void rollback();
}
