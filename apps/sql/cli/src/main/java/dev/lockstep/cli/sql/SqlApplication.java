package dev.lockstep.cli.sql;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep sql}. */
@NullMarked
public final class SqlApplication implements Application {
  /** Called by {@link java.util.ServiceLoader}. */
  public SqlApplication() {}

  @Override
  public String name() {
    return "sql";
  }

  @Override
  public Class<?> command() {
    return SqlCommand.class;
  }

  @Override
  public Optional<GroupExtension> extensionIn(Path folder) {
    return owns(folder) ? Optional.of(new SqlGroup()) : Optional.empty();
  }

  private static boolean owns(Path folder) {
    Path parent = folder.toAbsolutePath().normalize().getParent();
    boolean isOtherCluster =
        Files.exists(folder.resolve("cluster.yaml"))
            && !Files.exists(folder.resolve("replica.yaml"));
    return isCluster(folder) || (parent != null && isCluster(parent) && !isOtherCluster);
  }

  /** The PostgreSQL of a replica that was killed may still be stopping. */
  @Override
  public void afterDown(Path replicaFolder) throws IOException {
    if (owns(replicaFolder)) {
      PostgresServer.stop(replicaFolder.resolve("database"));
    }
  }

  @Override
  public List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    return new SqlGroup().toStart(clusterFolder);
  }

  private static boolean isCluster(Path folder) {
    return Files.exists(folder.resolve(SqlClusterFile.NAME));
  }
}
