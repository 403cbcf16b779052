package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.apps.contract.ContractService;
import dev.lockstep.apps.contract.Deployers;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep contract deployers} command. */
@Command(
    name = "deployers",
    description =
        "Show who has the right 'deploy', to store code, or change that with the managers' approval.",
    mixinStandardHelpOptions = true)
@NullMarked
final class DeployersCommand extends ApplicationArgument implements Callable<Integer> {
  private static final RightHolders DEPLOYERS = new RightHolders(ContractService.DEPLOY);

  @Option(
      names = "--add",
      paramLabel = "CLIENT",
      split = ",",
      description = ClientNames.HELP + " Or role:NAME.")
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
    ClientDirectory client = open(ContractParameters.MARK, ContractCommand.INIT);
    Optional<List<AccessRule>> rules =
        added.isEmpty() && removed.isEmpty() ? Optional.of(present(client)) : change();
    if (rules.isEmpty()) {
      return report.result("pending", true);
    }
    List<String> subjects = DEPLOYERS.among(rules.get());
    (subjects.isEmpty() ? List.of("nobody") : subjects)
        .forEach(each -> report.say("%s may store code", RightHolders.shown(each)));
    return report.result("deployers", RightHolders.clients(subjects), "subjects", subjects);
  }

  private List<AccessRule> present(ClientDirectory client) {
    try (ServiceProxy proxy = connect(client)) {
      Deployers listed = new ContractClient(proxy).deployers();
      return proxy.view().access().map(Access::rules).orElse(asRules(listed));
    }
  }

  static List<AccessRule> asRules(Deployers listed) {
    return listed.clients().stream().map(RightHolders::subject).map(DEPLOYERS::rule).toList();
  }

  private Optional<List<AccessRule>> change() throws IOException {
    List<String> adding = RightHolders.subjects(directory(), added);
    List<String> removing = RightHolders.subjects(directory(), removed);
    return RightHolders.carryOut(
        this, approval, report.text(), access -> DEPLOYERS.change(access, adding, removing));
  }
}
