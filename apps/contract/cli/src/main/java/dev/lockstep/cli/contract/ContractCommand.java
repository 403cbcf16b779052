package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.cli.managers.QuotaCommand;
import dev.lockstep.cli.managers.StoredInitCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep contract} command. */
@Command(
    name = "contract",
    description = "Deploy and call WebAssembly contracts that have CosmWasm's interface.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      ContractCommand.Init.class,
      DeployersCommand.class,
      CallCommand.Store.class,
      CallCommand.Instantiate.class,
      CallCommand.Execute.class,
      CallCommand.Query.class,
      ContractCommand.Quota.class
    })
@NullMarked
final class ContractCommand {
  static final String INIT = "lockstep contract init";

  @Command(
      name = "init",
      description = {
        "Create a group for contracts, as 'lockstep init' does. 'lockstep up' starts it.",
        "With --ledger every call has a receipt. --parameter contract.storage=SIZE sets the quota of"
            + " each contract, and contract.client-gas=N what a client may use in a second."
            + " --request-bytes defaults to 1MiB, which holds the largest module."
      })
  static final class Init extends StoredInitCommand {
    Init() {
      super("contract", Map.of(ContractParameters.MARK, ContractParameters.VERSION), "1MiB");
    }
  }

  @Command(name = "quota")
  static final class Quota extends QuotaCommand {
    @Override
    protected ServiceProxy connect() throws IOException {
      return connect(open(ContractParameters.MARK, INIT));
    }

    @Override
    protected QuotaClient quota(ServiceProxy proxy) {
      return new ContractClient(proxy).quota();
    }
  }
}
