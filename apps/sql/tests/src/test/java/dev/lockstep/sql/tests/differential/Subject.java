package dev.lockstep.sql.tests.differential;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** The database under test. Methods throw {@link Failure} if it is not healthy. */
interface Subject extends AutoCloseable {
  /** How replicas are restarted. */
  enum Restart {
    /** One replica recovers from its own checkpoint and log. */
    ONE,
    /** One replica loses its files and fetches the state of the others. */
    WIPE,
    /** All replicas stop, then all recover from their own files. */
    ALL
  }

  Connection connection();

  /** Opens another connection; empty if it has only one. */
  default Optional<Connection> connect() throws SQLException {
    return Optional.empty();
  }

  /** Returns once every replica has stored a new checkpoint. */
  void checkpoint() throws SQLException;

  /** Checks that all replicas hold the same data. */
  void verify() throws SQLException;

  /** Returns once all replicas are ready again. */
  void restart(Restart kind, int replica) throws SQLException;

  /** Checks that no replica has stopped by itself. */
  void checkRunning();

  @Override
  void close() throws SQLException;
}
