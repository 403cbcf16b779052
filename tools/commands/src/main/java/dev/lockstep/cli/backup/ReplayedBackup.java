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

/** Gets the state in a backup by executing it in a temporary folder. */
@NullMarked
public final class ReplayedBackup implements BackupState {
  private final Backup backup;

  ReplayedBackup(Backup backup) {
    this.backup = backup;
  }

  /** Audits a backup. The state is that after the instance, if one is given. */
  public static ReplayedBackup open(Path path, @Nullable Long until) throws IOException {
    Backup whole = Backup.open(path);
    return new ReplayedBackup(until == null ? whole : whole.until(until));
  }

  @Override
  public ClusterConfig cluster() {
    return backup.cluster();
  }

  @Override
  public View view() {
    return backup.views().at(backup.instance());
  }

  @Override
  public String provenance() throws IOException {
    return Provenance.of(backup.path(), backup.instance(), backup.views()).sentence();
  }

  @Override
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
