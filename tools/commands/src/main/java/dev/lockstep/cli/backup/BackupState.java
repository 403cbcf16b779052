package dev.lockstep.cli.backup;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.HistoryReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the service's state in a backup, without a group. */
@NullMarked
public final class BackupState {
  private final Backup backup;

  BackupState(Backup backup) {
    this.backup = backup;
  }

  /** Audits a backup. The state is that after the instance, if one is given. */
  public static BackupState open(Path path, @Nullable Long until) throws IOException {
    Backup whole = Backup.open(path);
    return new BackupState(until == null ? whole : whole.until(until));
  }

  public ClusterConfig cluster() {
    return backup.cluster();
  }

  /** The view that ordered its last instance. */
  public View view() {
    return backup.views().at(backup.instance());
  }

  /** A sentence on who stands for it, by the keys that the backup itself names. */
  public String provenance() throws IOException {
    return Provenance.of(backup.path(), backup.instance(), backup.views()).sentence();
  }

  /** Executes it in a temporary folder, and gives the service's host to the reader. */
  public <T> T read(Function<ServiceHost, Executable> service, Function<ServiceHost, T> reader)
      throws IOException {
    GroupExtension extension = Applications.extension(cluster());
    List<ServiceHost> hosts = new ArrayList<>();
    List<T> result = new ArrayList<>();
    Path scratch = Files.createTempDirectory("lockstep-backup-");
    try {
      HistoryReplay.of(backup.path())
          .inspect(
              backup.instance(),
              host -> {
                hosts.add(host);
                return extension.wrap(host, service.apply(host));
              },
              scratch,
              () -> result.add(reader.apply(hosts.get(0))));
      return result.get(0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("reading " + backup.path() + " was interrupted", e);
    } finally {
      FolderTrees.delete(scratch);
    }
  }
}
