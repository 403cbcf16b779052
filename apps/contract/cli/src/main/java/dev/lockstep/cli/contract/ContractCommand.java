package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractLimits;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.apps.contract.ContractService;
import dev.lockstep.cli.managers.QuotaCommand;
import dev.lockstep.cli.managers.StoredInitCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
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
      CallCommand.Migrate.class,
      CallCommand.UpdateAdmin.class,
      CallCommand.ClearAdmin.class,
      ShowCommand.ListAll.class,
      ShowCommand.Info.class,
      ShowCommand.Code.class,
      LimitsCommand.class,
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

    @Override
    protected int firstServiceVersion() {
      return ContractService.VERSION;
    }

    @Override
    protected Duration firstRequestTimeout() {
      return ContractLimits.first(Map.of()).withGasForASwap().neededTimeout();
    }

    @Override
    protected Map<String, String> firstQuota(OptionalLong heapBytes) {
      return withCode(super.firstQuota(heapBytes), heapBytes);
    }

    @Override
    protected Map<String, String> firstQuotaOnDisk(long stateBytes) {
      return withCode(super.firstQuotaOnDisk(stateBytes), OptionalLong.empty());
    }

    private static Map<String, String> withCode(Map<String, String> quota, OptionalLong heapBytes) {
      Map<String, String> all = new HashMap<>(quota);
      all.put(
          ContractLimits.CODE_PARAMETER,
          ContractLimits.codeBytesFor(heapBytes.orElse(Runtime.getRuntime().maxMemory())) + "B");
      return all;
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
