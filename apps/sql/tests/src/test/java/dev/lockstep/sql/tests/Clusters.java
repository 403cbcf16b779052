package dev.lockstep.sql.tests;

import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.jdbc.LockstepDriver;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.io.IOException;

/** One replicated database in this JVM for all tests that leave it as it is but for its tables. */
public final class Clusters {
  private static LocalSqlCluster shared;

  private Clusters() {}

  /** The URL of a new plain database, to compare with. It lives as long as the JVM. */
  public static String plainUrl() throws IOException {
    return PostgresServer.scratch().address();
  }

  /** The URL of the shared database. It lives as long as the JVM. */
  public static synchronized String sharedUrl() {
    if (shared == null) {
      shared = LocalSqlCluster.start();
      Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
      LockstepDriver.name("shared", shared.newClient(SqlClientSettings.defaults()));
    }
    return "jdbc:lockstep:@shared";
  }
}
