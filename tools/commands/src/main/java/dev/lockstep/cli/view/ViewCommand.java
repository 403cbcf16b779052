package dev.lockstep.cli.view;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.FolderLock;
import dev.lockstep.cli.HostConverter;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.cluster.ChosenService;
import dev.lockstep.cli.cluster.ServiceOptions;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.PublicFileOption;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.Units;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.Joiner;
import dev.lockstep.launch.OwnerConnection;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code lockstep view} command. */
@Command(
    name = "view",
    description = {
      "Show or change the members and limits of a running group.",
      "Clients follow changes automatically. Changes need the key in"
          + " DIR/manager, or --propose and the managers' approval. A replica that is removed serves others as long as they"
          + " need it, and then exits. An interrupted command is finished by running"
          + " it again."
    },
    subcommands = {
      ViewRevokeCommand.class,
      ViewCorrectTimeCommand.class,
      ViewUpgradeServiceCommand.class,
      ViewSetManagersCommand.class,
      ViewReplaceManagerCommand.class,
      ViewApproveCommand.class,
      ViewSubmitCommand.class,
      WeightsCommand.class,
      PolicyCommand.class,
      ViewPlanCommand.class,
      TuneCommand.class
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ViewCommand implements Runnable {
  private static final int MAX_BASE_PORT = 65_533;

  @Mixin private ClusterArgument folder;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      scope = ScopeType.INHERIT,
      description =
          "How long to wait for each step, or for a new replica that makes no progress (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Option(
      names = "--propose",
      paramLabel = "FILE",
      arity = "0..1",
      fallbackValue = "",
      scope = ScopeType.INHERIT,
      description = OwnerConnection.PROPOSE_HELP)
  private Path proposal;

  @Mixin private ForceOptions force;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ViewCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  ClusterDirectory directory() throws IOException {
    return folder.open();
  }

  void refuseProposal() {
    if (proposal != null) {
      throw new ParameterException(
          spec.commandLine(), "--propose is for commands that make a change");
    }
  }

  GroupSession open() throws IOException, InterruptedException {
    if (timeout < 1) {
      throw new ParameterException(
          spec.commandLine(), "--timeout is " + timeout + " but must be at least 1");
    }
    GroupSession group = force.open(folder.open(), out(), timeout);

    if (proposal != null) {
      group.proposeTo(proposal);
    }
    return group;
  }

  int timeoutSeconds() {
    return timeout;
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  // -------- who it is

  @Command(name = "show", description = "Show the current view.", mixinStandardHelpOptions = true)
  int show(@Option(names = "--json", description = "Print one JSON object.") boolean json)
      throws IOException, InterruptedException {
    refuseProposal();
    try (GroupSession group = open()) {
      ViewReport.show(group, out(), json);
      return 0;
    }
  }

  @Command(
      name = "history",
      description = "Show all views that the group has had.",
      mixinStandardHelpOptions = true)
  int history(@Option(names = "--json", description = "Print one JSON array.") boolean json)
      throws IOException, InterruptedException {
    refuseProposal();
    try (GroupSession group = open()) {
      ViewReport.history(group, out(), json);
      return 0;
    }
  }

  // -------- who comes and goes

  @Command(
      name = "add",
      description = {
        "Add a replica: create its folder and keys, start it, and make it a member"
            + " when it has the state.",
        "With --host it is not started: put DIR/replica-N and cluster.yaml on its machine, start it"
            + " there with 'lockstep replica', then 'lockstep view promote DIR N'."
      },
      mixinStandardHelpOptions = true)
  int add(
      @Mixin ServiceOptions service,
      @Mixin PublicFileOption owner,
      @Option(
              names = "--learner",
              description = "Keep it a learner: it holds the state but does not vote.")
          boolean learner,
      @Option(
              names = "--host",
              paramLabel = "HOST",
              converter = HostConverter.class,
              description = "Name or address of its machine (default: this one).")
          String host,
      @Option(
              names = "--base-port",
              paramLabel = "PORT",
              description =
                  "The port for peers, the next for clients, the next for the admin endpoint"
                      + " (default: the next that no replica has).")
          Integer basePort)
      throws IOException, InterruptedException {
    int port = basePort == null ? 0 : checked(basePort);
    if (owner.isGiven() && (host != null || basePort != null)) {
      throw new ParameterException(
          spec.commandLine(), "--public names the host and the ports itself");
    }
    try (GroupSession group = open()) {
      if (owner.isGiven()) {
        owner.add(group);
        return 0;
      }
      Optional<ChosenService> chosen = service.chooseLike(LocalReplicas.ifAny(group.directory()));
      String command =
          "add"
              + (learner ? " --learner" : "")
              + (host == null ? "" : " --host " + host)
              + (port == 0 ? "" : " --base-port " + port);
      if (host != null) {
        Joiner joiner = Joiner.prepare(group, command, host, port);
        if (chosen.isPresent()) {
          chosen.get().named().write(joiner.directory().settings().data().orElseThrow());
        }
        joiner.follow();
        joiner.finish();
        return 0;
      }
      Joiner joiner = learner(group, command, port, chosen);
      if (learner) {
        joiner.finish();
      } else {
        joiner.promote();
      }
      return 0;
    }
  }

  /** Returns a new learner on this machine when it has the state. */
  private Joiner learner(
      GroupSession group, String command, int basePort, Optional<ChosenService> chosen)
      throws IOException, InterruptedException {
    Joiner.refuseProposal(group);
    Applications.extensionOf(group.directory()).checkJoin();
    Function<ReplicaDirectory, ReplicaProcesses.Command> run =
        Applications.replicaCommand(group.directory().path()).orElse(null);
    if (run == null) {
      ChosenService service =
          chosen.orElseThrow(
              () -> new IOException("no replica here knows the group's service; give --service"));
      service.requireLoadable();
      run = service::command;
    }
    Joiner joiner;
    // Not held while it catches up: that may take hours, and need a replica that has to be started.
    FolderLock lock = FolderLock.take(group.directory().path());
    try (lock) {
      joiner = Joiner.prepare(group, command, null, basePort);
      joiner.launch(BackgroundProcesses.printingTo(out()), run);
    }
    joiner.awaitReady();
    return joiner;
  }

  private int checked(int basePort) {
    if (basePort < 1 || basePort > MAX_BASE_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--base-port is " + basePort + " but must be 1 to " + MAX_BASE_PORT);
    }
    return basePort;
  }

  @Command(
      name = "promote",
      description = "Make a learner a member, when it has the state.",
      mixinStandardHelpOptions = true)
  int promote(
      @Parameters(paramLabel = "ID", description = "The number of the replica.") int id,
      @Mixin PublicFileOption owner)
      throws IOException, InterruptedException {
    try (GroupSession group = open()) {
      owner.describe(group, id);
      if (group.wasRemoved(id)
          || group.isProposing()
          || group.directory().cluster().everybody().noneMatch(each -> each.id() == id)) {
        requireThere(group, List.of(id));
      }
      Joiner joiner = new Joiner(group, id);
      joiner.follow();
      joiner.awaitReady();
      joiner.promote();
      return 0;
    }
  }

  @Command(
      name = "remove",
      description = "Remove replicas, in one view change.",
      mixinStandardHelpOptions = true)
  int remove(
      @Parameters(paramLabel = "ID", arity = "1..*", description = "Numbers of replicas.")
          List<Integer> ids,
      @Option(
              names = "--faults",
              paramLabel = "F",
              description = "Lower f in the same change, if too few members would remain for it.")
          Integer faults)
      throws IOException, InterruptedException {
    try (GroupSession group = open()) {
      List<Integer> leaving = notRemovedYet(group, ids);
      View view = group.manager().view();
      int staying =
          (int) view.members().stream().filter(each -> !leaving.contains(each.replica())).count();
      int most = ClusterConfig.mostFaults(view.mode(), staying);
      if (faults == null && staying > 0 && most < view.faults()) {
        throw new CommandFailure(
            "the group refused the change: f = %d needs %d replicas, and %d would remain; add --faults %d, or use 'replace'"
                .formatted(
                    view.faults(), (view.byzantine() ? 3 : 2) * view.faults() + 1, staying, most));
      }
      if (!leaving.isEmpty()) {
        group.change(now -> {
          for (int id : leaving) {
            now = now.without(id);
          }
          return faults == null ? now : now.withFaults(faults);
        });
      }
      leaving.forEach(group::sayRemoved);
      return 0;
    }
  }

  /** Leaves out those that an earlier, perhaps interrupted, command has removed. */
  private List<Integer> notRemovedYet(GroupSession group, List<Integer> ids) {
    List<Integer> left = ids.stream().distinct().filter(id -> !group.wasRemoved(id)).toList();
    requireThere(group, left);
    ids.stream()
        .filter(group::wasRemoved)
        .forEach(id -> group.say("Replica %d has already left the group.", id));
    return left;
  }

  private void requireThere(GroupSession group, List<Integer> ids) {
    View view = group.manager().view();
    for (int id : ids) {
      if (view.anyOrNull(id) == null) {
        throw new ParameterException(
            spec.commandLine(),
            "there is no replica "
                + id
                + " in the group; it has "
                + view.everybody().map(View.Member::replica).toList());
      }
    }
  }

  @Command(
      name = "replace",
      description = {
        "Replace replicas with new ones on this machine, one at a time.",
        "Use this to change a replica's signing key too. An id keeps its key"
            + " forever, so the new replica gets a new id."
      },
      mixinStandardHelpOptions = true)
  int replace(
      @Parameters(
              paramLabel = "ID",
              arity = "1..*",
              description = "The ids of the replicas to replace.")
          List<Integer> ids,
      @Mixin ServiceOptions service,
      @Mixin PublicFileOption owner)
      throws IOException, InterruptedException {
    try (GroupSession group = open()) {
      List<Integer> leaving = notRemovedYet(group, ids);
      group.requireReplaceable(leaving);
      if (owner.isGiven()) {
        owner.replace(group, leaving);
        return 0;
      }
      Optional<ChosenService> chosen = service.chooseLike(LocalReplicas.ifAny(group.directory()));
      for (int old : leaving) {
        learner(group, "replace " + old, 0, chosen).takePlaceOf(old);
        group.sayRemoved(old);
      }
      return 0;
    }
  }

  @Command(
      name = "set-address",
      description = {
        "Change the address at which replicas and clients reach a replica.",
        "Stop the replica first, and start it at the new address afterwards, with"
            + " its folder and the updated DIR/cluster.yaml."
      },
      mixinStandardHelpOptions = true)
  int setAddress(
      @Parameters(paramLabel = "ID", description = "The number of the replica.") int id,
      @Option(
              names = "--host",
              paramLabel = "HOST",
              converter = HostConverter.class,
              description = "Name or address of its machine (default: the same).")
          String host,
      @Option(
              names = "--base-port",
              paramLabel = "PORT",
              required = true,
              description = "The port for peers; the next is for clients.")
          int basePort)
      throws IOException, InterruptedException {
    checked(basePort);
    try (GroupSession group = open()) {
      requireThere(group, List.of(id));
      group.move(id, host, basePort);
      return 0;
    }
  }

  // -------- what it tolerates

  @Command(
      name = "set-faults",
      description = "Change how many replicas may be faulty.",
      mixinStandardHelpOptions = true)
  int setFaults(
      @Parameters(
              paramLabel = "F",
              description = "The new f. The group needs 3f+1 members, or 2f+1 in crash mode.")
          int faults)
      throws IOException, InterruptedException {
    try (GroupSession group = open()) {
      group.change(now -> now.withFaults(faults));
      return 0;
    }
  }

  @Command(
      name = "set-limits",
      description = "Change group-wide limits. Limits that are not given stay unchanged.",
      mixinStandardHelpOptions = true)
  int setLimits(
      @Option(
              names = "--batch-bytes",
              paramLabel = "SIZE",
              description = "The maximum size of a batch, like 1MiB.")
          String batchBytes,
      @Option(
              names = "--clock-bound",
              paramLabel = "DURATION",
              description = "How far the replicas' clocks may be apart, like 500ms.")
          String clockBound,
      @Option(
              names = "--request-timeout",
              paramLabel = "DURATION",
              description =
                  "How long all replicas wait for a leader, like 300ms; 0s uses each"
                      + " replica's replica.yaml.")
          String requestTimeout)
      throws IOException, InterruptedException {
    if (batchBytes == null && clockBound == null && requestTimeout == null) {
      throw new ParameterException(spec.commandLine(), "give at least one limit");
    }
    try (GroupSession group = open()) {
      Limits old = group.manager().view().limits();
      long bytes = quantity("--batch-bytes", Units.SIZE, batchBytes, old.batchBytes());
      if (bytes > Integer.MAX_VALUE) {
        throw new ParameterException(
            spec.commandLine(), "--batch-bytes is too large: " + batchBytes);
      }
      Limits wanted =
          old.with(
              (int) bytes,
              quantity("--clock-bound", Units.DURATION, clockBound, old.clockBoundMicros()),
              quantity(
                  "--request-timeout", Units.DURATION, requestTimeout, old.requestTimeoutMicros()));
      group.change(now -> now.withLimits(wanted));
      return 0;
    }
  }

  private long quantity(String option, Units units, String textOrNull, long old) {
    return textOrNull == null
        ? old
        : units
            .parse(textOrNull)
            .orElseThrow(() ->
                new ParameterException(
                    spec.commandLine(),
                    option + " is '" + textOrNull + "' but must be " + units.rule()));
  }
}
