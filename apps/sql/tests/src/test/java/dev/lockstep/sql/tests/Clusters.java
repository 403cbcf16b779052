package dev.lockstep.sql.tests;

import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlVariant;
import dev.lockstep.sql.jdbc.LockstepDriver;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** One replicated database in this JVM for all tests that leave it as it is but for its tables. */
public final class Clusters {
  private static final Set<SqlVariant> NAMED = EnumSet.noneOf(SqlVariant.class);
  private static LocalSqlCluster shared;
  private static PostgresServer plain;

  private Clusters() {}

  /** Whether the tests were run with {@code -Dengine=postgres}. */
  public static boolean isOnPostgres() {
    return "postgres".equals(System.getProperty("engine"));
  }

  /**
   * The URL of a plain database of the same engine, to compare with. It lives as long as the JVM.
   */
  public static synchronized String plainUrl() throws IOException {
    if (!isOnPostgres()) {
      return "jdbc:h2:mem:plain;DB_CLOSE_DELAY=-1";
    }
    if (plain == null) {
      plain = PostgresServer.start(Path.of("target", "postgres-plain"), 0);
      Runtime.getRuntime().addShutdownHook(new Thread(plain::close));
    }
    return plain.address();
  }

  private static Engine postgres(int replica) {
    try {
      return PostgresServer.start(Path.of("target", "postgres-" + replica), 0).engine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The URL of the shared database, for clients that use a variant. It lives as long as the JVM.
   */
  public static synchronized String sharedUrl(SqlVariant variant) {
    if (shared == null) {
      LocalSqlCluster.Builder builder = LocalSqlCluster.builder();
      shared = (isOnPostgres() ? builder.engine(Clusters::postgres) : builder).start();
      Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
    }
    String name = "shared-" + variant.name().toLowerCase(Locale.ROOT);
    if (NAMED.add(variant)) {
      LockstepDriver.name(name, shared.newClient(SqlClientSettings.defaults().with(variant)));
    }
    return "jdbc:lockstep:@" + name;
  }
}
