package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.managers.QuotaCommand;
import dev.lockstep.cli.managers.StoredInitCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Durability;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code lockstep secret} command. */
@Command(
    name = "secret",
    description = "Keep secrets that no f replicas can read, with a record of every read.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      SecretCommand.Init.class,
      ValueCommands.Put.class,
      ValueCommands.Get.class,
      ValueCommands.Delete.class,
      AccessCommands.Grant.class,
      AccessCommands.Revoke.class,
      AccessCommands.ListAll.class,
      AccessCommands.History.class,
      ShareCommands.Status.class,
      ShareCommands.Reshare.class,
      ManagerCommands.Promote.class,
      ManagerCommands.Discard.class,
      ManagerCommands.Creators.class,
      ResumeCommand.class,
      RecoverCommand.class,
      SecretCommand.Quota.class
    })
@NullMarked
final class SecretCommand {
  static final String INIT = "lockstep secret init";

  @Command(
      name = "init",
      description = "Create a group for secrets, as 'lockstep init' does. 'lockstep up' starts it.")
  static final class Init extends StoredInitCommand {
    @Spec private CommandSpec command;

    Init() {
      super("secret", Map.of(SecretApplication.MARK, SecretApplication.VERSION), "100000B");
    }

    @Override
    protected int firstServiceVersion() {
      return SecretService.VERSION;
    }

    @Override
    public Set<String> unsupportedOptions() {
      Set<String> names = super.unsupportedOptions();
      names.addAll(List.of("--crash-only", "--open", "--no-tls", "--host-list"));
      return names;
    }

    @Override
    protected void check(ClusterConfig cluster, Durability durability) {
      super.check(cluster, durability);
      if (command.commandLine().getParseResult().hasMatchedOption("--host-list")) {
        throw new IllegalArgumentException(
            "with --host-list, this machine would have all replicas' keys and could read every secret; run 'lockstep replica-keygen' on each machine, and give their files to --join");
      }
      if (cluster.mode() != View.Mode.BYZANTINE
          || cluster.faults() == 0
          || !cluster.tls()
          || cluster.isOpen()) {
        throw new IllegalArgumentException(
            "secrets need a Byzantine group of at least 4 replicas with f above 0, with TLS and with certified clients");
      }
    }
  }

  @Command(name = "quota")
  static final class Quota extends QuotaCommand {
    @Override
    protected ServiceProxy connect() throws IOException {
      return connect(open(SecretApplication.MARK, INIT));
    }

    @Override
    protected QuotaClient quota(ServiceProxy proxy) {
      return new SecretClient(proxy, timeout()).quota();
    }
  }
}
