package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryChange;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.NotaryParameters;
import dev.lockstep.apps.ledger.notary.NotaryStatus;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.GroupRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep notary limits} command. */
@Command(
    name = "limits",
    description =
        "Show or change the notary's quota and the clients that may commit. A change needs the managers' approval.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class NotaryLimitsCommand implements Callable<Integer> {
  @Mixin private GroupArgument group;

  @Option(
      names = "--states",
      paramLabel = "N",
      description = "The new quota. Clients that could use all of the old one can use all of it.")
  private @Nullable String states;

  @Option(
      names = "--client",
      paramLabel = "CLIENT[:N]",
      description =
          "List a client, optionally with a quota of its own; only listed clients may commit then. "
              + ClientNames.HELP)
  private List<String> listed = new ArrayList<>();

  @Option(
      names = "--remove-client",
      paramLabel = "CLIENT",
      description = "Take a client off the list.")
  private List<String> removed = new ArrayList<>();

  @Option(names = "--all-clients", description = "Drop the list, so that every client may commit.")
  private boolean allClients;

  @Mixin private ApprovalOptions approval;
  @Mixin private ReportOption report;

  /** Made by picocli. */
  NotaryLimitsCommand() {}

  @Override
  public Integer call() throws IOException {
    if (allClients && !(listed.isEmpty() && removed.isEmpty())) {
      throw new IOException("--all-clients cannot be combined with --client or --remove-client");
    }
    PrintWriter out = report.text();
    try (ServiceProxy proxy = group.connect(group.openNotary())) {
      NotaryStatus status = status(proxy);
      NotaryParameters limits = status.limits();
      if (states != null || allClients || !listed.isEmpty() || !removed.isEmpty()) {
        limits = changed(limits);
        if (!approval.carryOut(
            group.directory(),
            proxy,
            new NotaryChangeCommand(new NotaryChange.Limits(status.serial() + 1, limits)),
            out)) {
          return report.result("pending", true);
        }
      }
      report.say("The notary has used %d states.", status.used());
      NotaryChangeCommand.describe(limits).forEach(line -> report.say("  %s", line));
      Map<String, Long> clients = new TreeMap<>();
      limits.clients().forEach((id, quota) -> clients.put(ClientNames.show(id), quota));
      return report.result(
          "usedStates", status.used(), "quotaStates", limits.states(), "clients", clients);
    }
  }

  /** Refuses a group under rules version 1. */
  static NotaryStatus status(ServiceProxy proxy) {
    LedgerClient ledger = new LedgerClient(proxy);
    ledger.size(); // brings the proxy to the current view
    Upgrades.require(GroupRule.PRESENT_MANAGERS, proxy.view());
    return new NotaryClient(ledger).status();
  }

  private NotaryParameters changed(NotaryParameters now) throws IOException {
    long total = states == null ? now.states() : quota("--states", states);
    SortedMap<UUID, Long> clients = new TreeMap<>(now.clients());
    clients.replaceAll((id, quota) -> quota == now.states() ? total : quota);
    for (String name : removed) {
      if (clients.remove(ClientNames.identity(group.directory(), name)) == null) {
        throw new IOException(name + " is not listed; 'lockstep view revoke DIR' stops any client");
      }
    }
    for (String each : listed) {
      String[] parts = each.split(":", 2);
      clients.put(
          ClientNames.identity(group.directory(), parts[0]),
          parts.length == 1 ? total : quota("--client", parts[1]));
    }
    if (allClients) {
      clients.clear();
    } else if (clients.isEmpty() && !removed.isEmpty()) {
      throw new IOException(
          "an empty list would let every client commit; list another client, or give --all-clients");
    }
    return new NotaryParameters(total, clients);
  }

  private static long quota(String option, String text) throws IOException {
    try {
      return NotaryParameters.quota(option, text);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
