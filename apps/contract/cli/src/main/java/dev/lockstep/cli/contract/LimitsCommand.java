package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractLimits;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Units;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep contract limits} command. */
@Command(
    name = "limits",
    description =
        "Show the limits of gas, storage and code, or change them with the managers' approval.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class LimitsCommand extends ApplicationArgument implements Callable<Integer> {
  record SetLimits(ContractLimits next) implements ManagerCommand {
    @Override
    public byte[] statement() {
      return next.statement();
    }

    @Override
    public List<String> describe() {
      return List.of(
          "a call may use " + next.callGas() + " gas",
          "a query may use " + next.queryGas() + " gas",
          "a client may use " + next.clientGas() + " gas in a second",
          "a contract may store "
              + next.storageBytes()
              + " bytes, and at most half the state quota",
          "all code may have " + next.codeBytes() + " bytes");
    }

    @Override
    public void submit(ServiceProxy proxy, byte[] approval) {
      if (!new ContractClient(proxy).setLimits(next, approval)) {
        throw new CommandFailure(
            "the group refused the limits: they or the managers have changed meanwhile");
      }
    }
  }

  @Option(names = "--call-gas", paramLabel = "N", description = "For a call with all its messages.")
  private @Nullable Long callGas;

  @Option(names = "--query-gas", paramLabel = "N", description = "For a query.")
  private @Nullable Long queryGas;

  @Option(
      names = "--client-gas",
      paramLabel = "N",
      description = "For the calls of one client in a second.")
  private @Nullable Long clientGas;

  @Option(
      names = "--storage",
      paramLabel = "SIZE",
      description = "For one contract with those that it creates, like 100MiB.")
  private @Nullable String storage;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description =
          "The heap of the smallest replica, like 4GiB. It bounds the total of stored code.")
  private @Nullable String heap;

  @Mixin private ApprovalOptions approval;

  @Mixin private ReportOption report;

  @Override
  public Integer call() throws IOException {
    try (ServiceProxy proxy = connect(open(ContractParameters.MARK, ContractCommand.INIT))) {
      ContractLimits limits = Contracts.limitsOf(new ContractClient(proxy));
      if (Stream.of(callGas, queryGas, clientGas, storage, heap).anyMatch(Objects::nonNull)) {
        limits = changed(limits, proxy.view());
        if (!approval.carryOut(directory(), proxy, new SetLimits(limits), report.text())) {
          return report.result("pending", true);
        }
      }
      new SetLimits(limits).describe().forEach(line -> report.say("%s", line));
      return report.result(
          "call_gas",
          limits.callGas(),
          "query_gas",
          limits.queryGas(),
          "client_gas",
          limits.clientGas(),
          "storage_bytes",
          limits.storageBytes(),
          "code_bytes",
          limits.codeBytes());
    }
  }

  private ContractLimits changed(ContractLimits now, View view) throws IOException {
    ContractLimits next;
    try {
      next =
          new ContractLimits(
              now.serial() + 1,
              Objects.requireNonNullElse(callGas, now.callGas()),
              Objects.requireNonNullElse(queryGas, now.queryGas()),
              Objects.requireNonNullElse(clientGas, now.clientGas()),
              storage == null ? now.storageBytes() : size("--storage", storage),
              heap == null ? now.codeBytes() : ContractLimits.codeBytesFor(size("--heap", heap)));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    long needed = next.neededTimeout().toMillis();
    if (needed > now.neededTimeout().toMillis()
        && needed * 1000
            > view.limits().requestTimeoutOr(ReplicaConfig.Timing.defaults().requestTimeout())) {
      throw new CommandFailure(
          "that much gas does not fit the request timeout; first run 'lockstep view set-limits DIR --request-timeout "
              + needed
              + "ms'");
    }
    return next;
  }

  private static long size(String option, String text) throws IOException {
    return Units.SIZE
        .parse(text)
        .orElseThrow(() -> new IOException(option + " must be a size with its unit, like 100MiB"));
  }
}
