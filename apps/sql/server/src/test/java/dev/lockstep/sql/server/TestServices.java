package dev.lockstep.sql.server;

import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.engine.Engine;
import java.sql.SQLException;

/** Replica 0 of four, without the others. */
final class TestServices {
  private TestServices() {}

  /** Its database must not break or differ. */
  static SqlService on(Engine engine, Verification verification) throws SQLException {
    return new SqlService(
        0,
        4,
        engine,
        SqlSettings.defaults(),
        verification,
        new SqlService.Observer() {
          @Override
          public void onBroken(String reason) {
            throw new AssertionError(reason);
          }

          @Override
          public void onDiverged(String reason) {
            throw new AssertionError(reason);
          }
        });
  }
}
