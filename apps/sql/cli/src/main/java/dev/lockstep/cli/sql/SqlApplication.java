package dev.lockstep.cli.sql;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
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
  public boolean owns(Path folder) {
    Path parent = folder.toAbsolutePath().normalize().getParent();
    return isCluster(folder) || (parent != null && isCluster(parent));
  }

  /** A replica that was killed leaves its PostgreSQL running. Each start makes a new one. */
  @Override
  public void afterDown(Path replicaFolder) throws IOException {
    Path database = replicaFolder.resolve("database");
    if (owns(replicaFolder) && PostgresServer.process(database).isPresent()) {
      PostgresServer.discard(database);
    }
  }

  @Override
  public List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    ClusterDirectory cluster = ClusterDirectory.open(clusterFolder);
    SqlClusterFile.read(clusterFolder.resolve(SqlClusterFile.NAME), cluster.cluster());
    return ReplicaProcesses.of(cluster, SqlApplication::run);
  }

  @Override
  public Optional<Function<ReplicaDirectory, ReplicaProcesses.Command>> replicaCommand() {
    return Optional.of(SqlApplication::run);
  }

  private static ReplicaProcesses.Command run(ReplicaDirectory replica) {
    return ReplicaProcesses.Command.of("sql", "replica", replica.path().toString());
  }

  @Override
  public void checkUse(CoreCommand command, Path folder) throws IOException {
    switch (command) {
      case UP -> {
        if (isCluster(folder)) {
          throw new IOException(
              folder
                  + " is a replicated database's folder, and another service would corrupt its"
                  + " state; use 'lockstep sql up'");
        }
      }
      case ROLL -> throw refusal(folder, "'lockstep sql down' and 'lockstep sql up'");
      case REPLICA -> throw refusal(folder, "'lockstep sql replica DIR'");
      case CLIENT -> throw refusal(folder, "'lockstep sql shell DIR'");
      default -> {
        // 'lockstep down' and 'lockstep sql down' are the same command.
      }
    }
  }

  private static boolean isCluster(Path folder) {
    return Files.exists(folder.resolve(SqlClusterFile.NAME));
  }

  private static CommandFailure refusal(Path folder, String instead) {
    return new CommandFailure(folder + " belongs to a cluster of SQL databases; use " + instead);
  }
}
