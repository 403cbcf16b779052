package dev.lockstep.cli.sql;

import static dev.lockstep.sql.message.SqlCommand.DEFINE;

import dev.lockstep.api.Need;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.cluster.NodeProcesses;
import dev.lockstep.cli.upgrade.ApplicationUpgrade;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.server.commit.SkippedCommands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What the core commands need to know of a replicated database. */
@NullMarked
final class SqlGroup implements GroupExtension, NodeProcesses {
  /** A start may have to rebuild the database. */
  static final int START_SECONDS = 600;

  @Override
  public Optional<NodeProcesses> nodes() {
    return Optional.of(this);
  }

  @Override
  public void checkCommand(CoreCommand command, Path folder) {
    if (command == CoreCommand.CLIENT) {
      throw new CommandFailure(
          folder + " belongs to a cluster of SQL databases; use 'lockstep sql shell DIR'");
    }
  }

  @Override
  public List<ApplicationUpgrade> upgrades(ClusterDirectory directory) {
    return SqlMigration.remaining(directory);
  }

  @Override
  public List<AccessRule> presentRights(GroupSession group) {
    return List.of(AccessRule.of(AccessRule.EVERYBODY, Need.READ, Need.WRITE, DEFINE));
  }

  @Override
  public Class<SqlReplicaCommand> command() {
    return SqlReplicaCommand.class;
  }

  @Override
  public ProcessSpec of(ReplicaDirectory replica) {
    return ReplicaProcesses.of(replica, run(replica));
  }

  @Override
  public List<ProcessSpec> toStart(Path clusterFolder) throws IOException {
    ClusterDirectory cluster = ClusterDirectory.open(clusterFolder);
    SqlClusterFile.read(clusterFolder.resolve(SqlClusterFile.NAME), cluster.cluster());
    return ReplicaProcesses.of(cluster, SqlGroup::run);
  }

  static ReplicaProcesses.Command run(ReplicaDirectory replica) {
    return ReplicaProcesses.Command.of("sql", "replica", replica.path().toString());
  }

  @Override
  public void copyFiles(InputStream snapshot, Path from, Path to) throws IOException {
    copyFilesWithoutCheckpoint(from, to);
  }

  @Override
  public void copyFilesWithoutCheckpoint(Path from, Path to) throws IOException {
    SkippedCommands.write(to, SkippedCommands.read(from));
  }

  @Override
  public boolean needsStoreOnDisk() {
    return true;
  }

  @Override
  public List<String> restoreWarnings() {
    return List.of(
        "Sequences, serial and identity columns give no value until 'lockstep sql raise-sequences' has run.");
  }

  @Override
  public int startSeconds() {
    return START_SECONDS;
  }
}
