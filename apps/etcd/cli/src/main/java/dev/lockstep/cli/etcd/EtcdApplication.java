package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep etcd}. The core commands run, change and back up its groups. */
@NullMarked
public final class EtcdApplication implements Application {
  /** Called by {@link java.util.ServiceLoader}. */
  public EtcdApplication() {}

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public Class<?> command() {
    return EtcdCommand.class;
  }

  @Override
  public Optional<GroupExtension> extension(Map<String, String> parameters) {
    if (!parameters.containsKey(StoreParameters.MARK)) {
      return Optional.empty();
    }
    StoreParameters.check(parameters);
    return Optional.of(
        new GroupExtension() {
          @Override
          public Optional<String> service() {
            return Optional.of(EtcdService.class.getName());
          }

          @Override
          public Optional<ManagerCommand> managerCommand(byte[] statement) {
            return SetPolicy.of(statement);
          }

          @Override
          public void checkCommand(CoreCommand command, Path folder) throws IOException {
            checkUse(command, folder);
          }

          @Override
          public int serviceVersionAfterRestore() {
            return EtcdService.SHORT_JUMP_VERSION;
          }

          @Override
          public List<String> restoreWarnings() {
            return List.of(
                "Restart all gateways. The etcd revision jumps ahead and its history is compacted, so that watchers list again. Under rules version 1 the revision goes back instead: add --upgrade-rules, or restart all programs that cache keys.",
                "The access rules, the quota and the retention go back to those of the backup. Check them with 'lockstep etcd status'.");
          }
        });
  }

  /** The processes to stop. Those to start depend on the options of {@code up}. */
  @Override
  public List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    return new StoreProcesses(clusterFolder).withGateway(List.of()).withReplicasToStop().list();
  }

  /** Its groups are marked by a parameter. */
  @Override
  public Optional<GroupExtension> extensionIn(Path folder) {
    return Optional.empty();
  }

  @Override
  @SuppressWarnings("deprecation")
  public boolean owns(Path folder) {
    try {
      return ClientFolders.open(folder).cluster().parameters().containsKey(StoreParameters.MARK);
    } catch (IOException noClientHere) {
      return false;
    }
  }

  @Override
  @SuppressWarnings("deprecation")
  public void checkUse(CoreCommand command, Path folder) throws IOException {
    if (command == CoreCommand.CLIENT) {
      Application.super.checkUse(command, folder);
    }
  }
}
