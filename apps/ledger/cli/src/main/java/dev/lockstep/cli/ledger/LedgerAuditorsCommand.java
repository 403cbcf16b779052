package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.LedgerAuditors;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.protocol.view.GroupRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep ledger auditors} command. */
@Command(
    name = "auditors",
    description =
        "Show or change the clients that may read all commands. A change needs the managers' approval.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class LedgerAuditorsCommand implements Callable<Integer> {
  /** The command that puts these auditors in force. */
  record SetAuditors(LedgerAuditors next) implements ManagerCommand {
    @Override
    public byte[] statement() {
      return next.statement();
    }

    @Override
    public List<String> describe() {
      return List.of(
          "Auditors: "
              + (next.everybody()
                  ? "all clients"
                  : next.clients().stream().map(ClientNames::show).toList()));
    }

    @Override
    public void submit(ServiceProxy proxy, byte[] approval) {
      next.submit(proxy, approval);
    }
  }

  @Mixin private GroupArgument group;

  @Option(
      names = "--add",
      paramLabel = "CLIENT",
      description =
          ClientNames.HELP
              + " Or 'all'. Where all clients were auditors, only the added ones remain.")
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
    PrintWriter out = report.text();
    try (ServiceProxy proxy = group.connect(client)) {
      SetAuditors shown =
          new SetAuditors(LedgerAuditors.read(proxy, client.cluster().parameters()));
      if (!added.isEmpty() || !removed.isEmpty()) {
        Upgrades.require(GroupRule.PRESENT_MANAGERS, proxy.view());
        shown = new SetAuditors(changed(shown.next()));
        if (!approval.carryOut(group.directory(), proxy, shown, out)) {
          return report.result("pending", true);
        }
      }
      shown.describe().forEach(line -> report.say("%s", line));
      return report.result(
          "allClients",
          shown.next().everybody(),
          "auditors",
          shown.next().clients().stream().map(ClientNames::show).toList());
    }
  }

  private LedgerAuditors changed(LedgerAuditors now) throws IOException {
    if (added.contains("all")) {
      return new LedgerAuditors(now.serial() + 1, true, new TreeSet<>());
    }
    SortedSet<UUID> clients = new TreeSet<>(now.clients());
    for (String name : removed) {
      if (name.equals("all")) {
        clients.clear();
      } else if (!clients.remove(ClientNames.identity(group.directory(), name))) {
        throw new IOException(name + " is not listed as an auditor");
      }
    }
    for (String name : added) {
      clients.add(ClientNames.identity(group.directory(), name));
    }
    return new LedgerAuditors(now.serial() + 1, false, clients);
  }
}
