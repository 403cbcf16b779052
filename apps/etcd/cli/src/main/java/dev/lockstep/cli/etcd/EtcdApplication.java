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
          public List<String> restoreWarnings() {
            return List.of(
                "The etcd revision goes back. Restart all gateways, and all programs that cache"
                    + " keys, such as kube-apiserver and its clients.",
                "The access rules, the quota and the retention go back too. Check them with 'lockstep etcd status'.");
          }
        });
  }

  /** The processes to stop. Those to start depend on the options of {@code up}. */
  @Override
  public List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    return new StoreProcesses(clusterFolder).withGateway(List.of()).withReplicasToStop().list();
  }

  @Override
  public boolean owns(Path folder) {
    try {
      return ClientFolders.open(folder).cluster().parameters().containsKey(StoreParameters.MARK);
    } catch (IOException noClientHere) {
      return false;
    }
  }

  @Override
  public void checkUse(CoreCommand command, Path folder) throws IOException {
    if (command == CoreCommand.CLIENT) {
      Application.super.checkUse(command, folder);
    }
  }
}
