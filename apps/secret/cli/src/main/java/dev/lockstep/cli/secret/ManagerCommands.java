package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.CreationRules;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretDecision;
import dev.lockstep.apps.secret.SecretException;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands with which the managers look after secrets that they cannot read. */
@NullMarked
final class ManagerCommands {
  private ManagerCommands() {}

  record Decide(SecretDecision decision) implements ManagerCommand {
    @Override
    public byte[] statement() {
      return decision.statement();
    }

    @Override
    public List<String> describe() {
      String name = decision.name();
      return List.of(
          switch (decision.kind()) {
            case PROMOTE -> names(decision.clients()) + " becomes an owner of " + name;
            case DISCARD ->
                "version "
                    + decision.version()
                    + " of "
                    + name
                    + " is deleted from the store, and its name is free";
            case RESERVE -> rule(name, names(decision.clients()));
            case RELEASE -> "names that start with '" + name + "' have no rule of their own";
          });
    }

    @Override
    public void submit(ServiceProxy proxy, byte[] approval) {
      try {
        if (!new SecretClient(proxy, Duration.ZERO).decide(decision, approval)) {
          throw new CommandFailure(
              "the group refused the approval: its managers have changed, or have decided something else meanwhile");
        }
      } catch (SecretException e) {
        throw new CommandFailure(String.valueOf(e.getMessage()));
      }
    }
  }

  private static String names(List<UUID> clients) {
    return clients.isEmpty()
        ? "nobody"
        : clients.stream().map(ClientNames::show).collect(Collectors.joining(", "));
  }

  private static String rule(String prefix, String creators) {
    return "names that start with '" + prefix + "' may be created by " + creators;
  }

  private static CreationRules rules(SecretClient secrets) {
    return secrets
        .creationRules()
        .orElseThrow(() ->
            new CommandFailure("this needs version 2 of the service; run 'lockstep upgrade DIR'"));
  }

  /** A decision on one secret. */
  abstract static class OnSecret extends StoreCommand.Named {
    @Mixin private ApprovalOptions approval;

    final void decide(
        SecretDecision.Kind kind,
        List<UUID> clients,
        SecretClient secrets,
        ServiceProxy proxy,
        PrintWriter out)
        throws IOException {
      Decide command =
          new Decide(
              new SecretDecision(
                  rules(secrets).serial() + 1,
                  kind,
                  name,
                  secrets.describe(name).version(),
                  clients));
      if (approval.carryOut(directory(), proxy, command, out)) {
        out.println("Done: " + command.describe().get(0) + ".");
      }
    }
  }

  @Command(
      name = "promote",
      description = "Make a reader of a secret its owner, with the managers' approval.")
  static final class Promote extends OnSecret {
    @Parameters(index = "2", paramLabel = "CLIENT", description = ClientNames.HELP)
    private String client;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      decide(
          SecretDecision.Kind.PROMOTE,
          List.of(ClientNames.identity(directory(), client)),
          secrets,
          proxy,
          out);
    }
  }

  @Command(
      name = "discard",
      description = "Delete anybody's secret and free its name, with the managers' approval.")
  static final class Discard extends OnSecret {
    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      decide(SecretDecision.Kind.DISCARD, List.of(), secrets, proxy, out);
    }
  }

  @Command(
      name = "creators",
      description = {
        "Show who may create which names, or change that with the managers' approval.",
        "It edits the right 'create' of the access policy. A rule for a shorter prefix counts too."
      })
  static final class Creators extends StoreCommand {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "The start of the names, like db/. An empty one matches all names.")
    private @Nullable String prefix;

    @Option(
        names = "--add",
        paramLabel = "CLIENT",
        split = ",",
        description = ClientNames.HELP + " Or role:NAME, or everybody.")
    private List<String> added = new ArrayList<>();

    @Option(
        names = "--remove",
        paramLabel = "CLIENT",
        split = ",",
        description = "As for --add. Its secrets stay.")
    private List<String> removed = new ArrayList<>();

    @Option(
        names = "--clear",
        description = "Take the right from all who have it for exactly this prefix.")
    private boolean clears;

    @Mixin private ApprovalOptions approval;

    @Mixin private ReportOption report;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      boolean edits = !added.isEmpty() || !removed.isEmpty();
      if (prefix == null ? edits || clears : edits == clears) {
        throw new IOException("a change needs a PREFIX, and either --add or --remove, or --clear");
      }
      CreationRules listed = rules(secrets);
      Optional<List<AccessRule>> now =
          prefix == null ? proxy.view().access().map(Access::rules) : change(prefix);
      if (now.isPresent()) {
        show(now.get());
      } else if (prefix == null) {
        showWithoutPolicy(listed);
      } else {
        report.result("pending", true);
      }
    }

    private Optional<List<AccessRule>> change(String start) throws IOException {
      RightHolders creators = CreationRights.under(start);
      List<String> adding = RightHolders.subjects(directory(), added);
      List<String> removing = RightHolders.subjects(directory(), removed);
      return RightHolders.carryOut(
          this,
          approval,
          report.text(),
          access -> creators.change(access, adding, clears ? creators.listedIn(access) : removing));
    }

    private void show(List<AccessRule> rules) {
      Map<String, List<String>> shown = new TreeMap<>();
      for (AccessRule rule : rules) {
        if (rule.gives(SecretService.CREATE)) {
          shown
              .computeIfAbsent(AccessRule.escaped(rule.prefix().array()), any -> new ArrayList<>())
              .add(RightHolders.shown(rule.subject()) + rule.exceptions());
        }
      }
      shown.forEach(
          (start, subjects) -> report.say("%s", rule(start, String.join(", ", subjects))));
      if (prefix != null
          && CreationRights.under(prefix).among(rules).contains(AccessRule.EVERYBODY)) {
        report.say("WARNING: a rule lets everybody create names that start with '%s'.", prefix);
      }
      report.result("creators", shown);
    }

    private void showWithoutPolicy(CreationRules listed) {
      Map<String, List<String>> shown = new TreeMap<>();
      listed
          .creators()
          .forEach((each, clients) -> {
            report.say("%s", rule(each, names(clients)));
            shown.put(each, clients.stream().map(ClientNames::show).toList());
          });
      if (!shown.containsKey("")) {
        report.say("anybody may create %s names", shown.isEmpty() ? "all" : "other");
      }
      report.result("creators", shown);
    }
  }
}
