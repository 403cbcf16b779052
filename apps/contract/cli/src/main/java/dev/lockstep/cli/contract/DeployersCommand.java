package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.apps.contract.Deployers;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep contract deployers} command. */
@Command(
    name = "deployers",
    description =
        "Show the clients that may store code, or change them with the managers' approval.",
    mixinStandardHelpOptions = true)
@NullMarked
final class DeployersCommand extends ApplicationArgument implements Callable<Integer> {
  record SetDeployers(Deployers next) implements ManagerCommand {
    @Override
    public byte[] statement() {
      return next.statement();
    }

    @Override
    public List<String> describe() {
      return next.clients().isEmpty()
          ? List.of("nobody may store code")
          : next.clients().stream()
              .map(each -> ClientNames.show(each) + " may store code")
              .toList();
    }

    @Override
    public void submit(ServiceProxy proxy, byte[] approval) {
      if (!new ContractClient(proxy).setDeployers(next, approval)) {
        throw new CommandFailure(
            "the group refused the deployers: they or the managers have changed meanwhile");
      }
    }
  }

  @Option(names = "--add", paramLabel = "CLIENT", split = ",", description = ClientNames.HELP)
  private List<String> added = new ArrayList<>();

  @Option(
      names = "--remove",
      paramLabel = "CLIENT",
      split = ",",
      description = "As for --add. Its code stays.")
  private List<String> removed = new ArrayList<>();

  @Mixin private ApprovalOptions approval;

  @Mixin private ReportOption report;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = report.text();
    try (ServiceProxy proxy = connect(open(ContractParameters.MARK, ContractCommand.INIT))) {
      Deployers now = new ContractClient(proxy).deployers();
      if (!added.isEmpty() || !removed.isEmpty()) {
        now = now.next(changed(now.clients()));
        if (!approval.carryOut(directory(), proxy, new SetDeployers(now), out)) {
          return report.result("pending", true);
        }
      }
      new SetDeployers(now).describe().forEach(line -> report.say("%s", line));
      return report.result("deployers", now.clients().stream().map(ClientNames::show).toList());
    }
  }

  private List<UUID> changed(List<UUID> before) throws IOException {
    List<UUID> clients = new ArrayList<>(before);
    for (String name : removed) {
      if (!clients.remove(ClientNames.identity(directory(), name))) {
        throw new CommandFailure(name + " is not a deployer");
      }
    }
    for (String name : added) {
      clients.add(ClientNames.identity(directory(), name));
    }
    return clients;
  }
}
