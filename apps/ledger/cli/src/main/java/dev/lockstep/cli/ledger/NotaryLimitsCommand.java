package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryChange;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.NotaryParameters;
import dev.lockstep.apps.ledger.notary.NotaryStatus;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.GroupRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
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
  private static final RightHolders COMMITTERS = new RightHolders(Ledger.COMMIT);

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
          "Give a client the right 'commit', optionally with a quota of its own. The rules for everybody and for the role writer lose that right. "
              + ClientNames.HELP)
  private List<String> listed = new ArrayList<>();

  @Option(
      names = "--remove-client",
      paramLabel = "CLIENT",
      description = "Take that right and its quota from a client.")
  private List<String> removed = new ArrayList<>();

  @Option(
      names = "--all-clients",
      description = "Drop the clients' quotas, and let every client commit.")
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
      Optional<Access> access = proxy.view().access();
      boolean changesClients = allClients || !listed.isEmpty() || !removed.isEmpty();
      if (changesClients) {
        Upgrades.require(GroupRule.ORGANISATIONS, proxy.view());
      }
      NotaryParameters limits = changed(status.limits(), access);
      if (!limits.equals(status.limits())
          && !approval.carryOut(
              group.directory(),
              proxy,
              new NotaryChangeCommand(new NotaryChange.Limits(status.serial() + 1, limits)),
              out)) {
        if (changesClients) {
          out.println("That changes the quotas. Then run this command again, for the rights.");
          out.flush();
        }
        return report.result("pending", true);
      }
      Optional<List<AccessRule>> rules =
          changesClients
              ? RightHolders.carryOut(group, approval, out, rightsChange())
              : Optional.of(access.map(Access::rules).orElse(limits.asRules(AccessRule.EVERYBODY)));
      if (rules.isEmpty()) {
        return report.result("pending", true);
      }
      List<String> subjects = COMMITTERS.among(rules.get());
      report.say("The notary has used %d states.", status.used());
      NotaryChangeCommand.describe(limits).forEach(line -> report.say("  %s", line));
      subjects.forEach(each -> report.say("  %s may commit", each));
      Map<String, Long> clients = new TreeMap<>();
      limits.clients().forEach((id, quota) -> clients.put(ClientNames.show(id), quota));
      return report.result(
          "usedStates",
          status.used(),
          "quotaStates",
          limits.states(),
          "clients",
          clients,
          "subjects",
          subjects);
    }
  }

  /** Refuses a group under rules version 1. */
  static NotaryStatus status(ServiceProxy proxy) {
    LedgerClient ledger = new LedgerClient(proxy);
    ledger.size(); // brings the proxy to the current view
    Upgrades.require(GroupRule.PRESENT_MANAGERS, proxy.view());
    return new NotaryClient(ledger).status();
  }

  private NotaryParameters changed(NotaryParameters now, Optional<Access> access)
      throws IOException {
    long total = states == null ? now.states() : quota("--states", states);
    SortedMap<UUID, Long> clients = new TreeMap<>(now.clients());
    clients.replaceAll((id, quota) -> quota == now.states() ? total : quota);
    for (String name : removed) {
      UUID client = ClientNames.identity(group.directory(), name);
      if (clients.remove(client) == null
          && !COMMITTERS.listedIn(access.orElseThrow()).contains(RightHolders.subject(client))) {
        throw new IOException(name + " is not listed; 'lockstep view revoke DIR' stops any client");
      }
    }
    for (String each : listed) {
      String[] parts = each.split(":", 2);
      UUID client = ClientNames.identity(group.directory(), parts[0]);
      if (parts.length > 1 || clients.containsKey(client)) {
        clients.put(client, parts.length == 1 ? total : quota("--client", parts[1]));
      }
    }
    if (allClients) {
      clients.clear();
    }
    return new NotaryParameters(total, clients);
  }

  private UnaryOperator<Access> rightsChange() throws IOException {
    List<String> adding =
        RightHolders.subjects(
            group.directory(),
            allClients
                ? List.of("all")
                : listed.stream().map(each -> each.split(":", 2)[0]).toList());
    List<String> removing = RightHolders.subjects(group.directory(), removed);
    if (!listed.isEmpty()) {
      removing.addAll(List.of(AccessRule.EVERYBODY, AccessRule.role(Access.WRITER)));
    }
    return access ->
        COMMITTERS.change(
            access,
            adding,
            COMMITTERS.listedIn(access).stream().filter(removing::contains).toList());
  }

  private static long quota(String option, String text) throws IOException {
    try {
      return NotaryParameters.quota(option, text);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
