package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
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
          public List<AccessRule> foundingRules(Map<String, String> named) {
            return List.of(AccessRule.of(AccessRule.role(Access.WRITER), EtcdService.COMPACT));
          }

          @Override
          public List<AccessRule> presentRights(GroupSession group) throws IOException {
            try {
              return StoreRights.of(StoreArgument.policy(new StoreClient(group.proxy())));
            } catch (IllegalArgumentException e) {
              throw new IOException("a rule of the store cannot be kept: " + e.getMessage(), e);
            }
          }

          @Override
          public void checkCommand(CoreCommand command, Path folder) throws IOException {
            if (command == CoreCommand.CLIENT) {
              throw new IOException(
                  folder + " belongs to the application 'etcd'; use 'lockstep etcd --help'");
            }
          }

          @Override
          public int serviceVersionAfterRestore() {
            return EtcdService.VERSION;
          }

          @Override
          public List<String> restoreWarnings() {
            return List.of(
                "Restart all gateways. The etcd revision jumps ahead and its history is compacted, so that watchers list again.",
                "The quota and the retention go back to those of the backup. Check them with 'lockstep etcd status'.");
          }
        });
  }

  /** The processes to stop. Those to start depend on the options of {@code up}. */
  @Override
  public List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    return new StoreProcesses(clusterFolder).withGateway(List.of()).withReplicasToStop().list();
  }
}
