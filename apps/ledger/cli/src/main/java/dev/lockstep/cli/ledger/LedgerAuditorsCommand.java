package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerAuditors;
import dev.lockstep.apps.ledger.LedgerClient;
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

/** The {@code lockstep ledger auditors} command. */
@Command(
    name = "auditors",
    description =
        "Show or change who has the right 'audit', to read all commands. A change needs the managers' approval.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class LedgerAuditorsCommand implements Callable<Integer> {
  private static final RightHolders AUDITORS = new RightHolders(Ledger.AUDIT);

  @Mixin private GroupArgument group;

  @Option(
      names = "--add",
      paramLabel = "CLIENT",
      description =
          ClientNames.HELP
              + " Or role:NAME, or 'all'. Where all clients were auditors, only the added ones remain.")
  private List<String> added = new ArrayList<>();

  @Option(names = "--remove", paramLabel = "CLIENT", description = "An auditor, or 'all'.")
  private List<String> removed = new ArrayList<>();

  @Mixin private ApprovalOptions approval;
  @Mixin private ReportOption report;

  /** Made by picocli. */
  LedgerAuditorsCommand() {}

  @Override
  public Integer call() throws IOException {
    ClientDirectory client = group.openLedger();
    Optional<List<AccessRule>> rules =
        added.isEmpty() && removed.isEmpty() ? Optional.of(present(client)) : change();
    if (rules.isEmpty()) {
      return report.result("pending", true);
    }
    List<String> subjects = AUDITORS.among(rules.get());
    report.say("Auditors: %s", subjects.stream().map(RightHolders::shown).toList());
    return report.result(
        "allClients", subjects.contains(AccessRule.EVERYBODY),
        "auditors", RightHolders.clients(subjects),
        "subjects", subjects);
  }

  private List<AccessRule> present(ClientDirectory client) {
    try (ServiceProxy proxy = group.connect(client)) {
      new LedgerClient(proxy).size(); // brings the proxy to the current view
      return proxy
          .view()
          .access()
          .map(Access::rules)
          .orElseGet(() -> LedgerAuditors.read(proxy, client.cluster().parameters()).asRules());
    }
  }

  private Optional<List<AccessRule>> change() throws IOException {
    List<String> adding = RightHolders.subjects(group.directory(), added);
    List<String> removing = RightHolders.subjects(group.directory(), removed);
    return RightHolders.carryOut(
        group,
        approval,
        report.text(),
        access -> {
          List<String> leaving = new ArrayList<>(removing);
          if (leaving.removeIf(AccessRule.EVERYBODY::equals)) {
            leaving.addAll(AUDITORS.listedIn(access));
          } else if (AUDITORS.listedIn(access).contains(AccessRule.EVERYBODY)) {
            leaving.add(AccessRule.EVERYBODY);
          }
          return AUDITORS.change(access, adding, leaving);
        });
  }
}
