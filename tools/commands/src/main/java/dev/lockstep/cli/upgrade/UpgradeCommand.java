package dev.lockstep.cli.upgrade;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.health.GroupFolder;
import dev.lockstep.cli.health.RemoteReplicas;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.Terminals;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.OwnerConnection;
import dev.lockstep.launch.SwitchOutcome;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep upgrade} command. */
@Command(
    name = "upgrade",
    description = {
      "Finish an upgrade of Lockstep: switch the group and its application to the newest rules.",
      "First back up, and give all replicas this release with 'lockstep roll'. The command names the replicas that are not ready and the switches that remain. It asks before it makes them, because they cannot be undone. It can be repeated, and exits with 1 while anything remains."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class UpgradeCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(names = "--yes", description = "Make the switches without asking.")
  private boolean isConfirmed;

  @Option(names = "--dry-run", description = "Only say where the upgrade stands.")
  private boolean isDryRun;

  @Option(
      names = "--propose",
      paramLabel = "FILE",
      arity = "0..1",
      fallbackValue = "",
      description =
          "Write the group's switch to this file, for 'view approve' and 'view submit'. Then run this command again. Once the group has an access policy, it can keep the proposal itself.")
  private @Nullable Path proposal;

  @Option(
      names = "--organisation",
      paramLabel = "NAME=ITEMS",
      description =
          "An organisation, with the ids of its replicas and the identities of its client authorities, like acme=0,c12ab-34cd. May be repeated. The command asks for it where it cannot tell.")
  private Map<String, String> organisations = new LinkedHashMap<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      description = "How long to wait for each step (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  UpgradeCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Quantities.callTimeout(timeout);
    ClusterDirectory directory = folder.open();
    AdminClient.refuseCopy(directory);
    GroupExtension extension = Applications.extensionOf(directory);
    UpgradeState state;
    try (RemoteReplicas replicas = new GroupFolder(directory.path()).connect()) {
      state = new UpgradeState(replicas.survey(), extension);
    }
    state.lines().forEach(this::say);
    if (!state.obstacles().isEmpty()) {
      throw new CommandFailure(
          "nothing was changed, because " + String.join(", and ", state.obstacles()));
    }
    List<ApplicationUpgrade> own = extension.upgrades(directory);
    List<String> steps = new ArrayList<>(state.switches());
    own.forEach(each -> steps.add(each.description()));
    steps.forEach(step -> say("It remains to " + step + "."));
    if (isDryRun && !steps.isEmpty()) {
      return ExitCodes.FAILED;
    } else if (!state.switches().isEmpty()) {
      try (GroupSession group =
          GroupSessions.open(directory, spec.commandLine().getOut(), timeout, extension)) {
        View view = group.manager().view();
        UnaryOperator<ViewChange> access =
            state.lacksAccessPolicy(view)
                ? FirstAccess.change(
                    group,
                    FirstAccess.organisations(directory.cluster(), view, organisations),
                    extension)
                : UnaryOperator.identity();
        UnaryOperator<ViewChange> next = now -> access.apply(state.next(now));
        if (proposal != null && OwnerConnection.isGroup(proposal) && !view.hasAccessPolicy()) {
          throw new IOException("the group cannot keep proposals yet; give --propose FILE");
        } else if (proposal != null) {
          group.proposeTo(proposal);
          group.change(next);
          return 0;
        }
        group.requireManagerKey();
        confirm();
        while (!state.isReachedBy(group.manager().view())) {
          group.change(next);
        }
        SwitchOutcome.require(group);
      }
    }
    finish(own);
    if (state.needsRestore()) {
      throw new CommandFailure(
          "the upgrade is not finished until you back the group up, stop it, and run 'lockstep restore'");
    }
    say(
        "The upgrade of the group is complete. Restart its gateways and other clients with this release too.");
    return 0;
  }

  private void finish(List<ApplicationUpgrade> steps) throws IOException, InterruptedException {
    for (ApplicationUpgrade step : steps) {
      ApplicationUpgrade.Action action =
          step.action()
              .orElseThrow(() ->
                  new CommandFailure(
                      "the upgrade is not finished until you " + step.description()));
      confirm();
      say(action.run());
    }
  }

  private void confirm() {
    Console terminal = Terminals.console();
    if (!isConfirmed && terminal != null) {
      String answer =
          terminal.readLine(
              "This cannot be undone, and earlier releases cannot follow. Have you made a backup, and shall it begin? [y/N] ");
      isConfirmed = answer != null && answer.strip().matches("(?i)y(es)?");
    }
    if (!isConfirmed) {
      throw new CommandFailure(
          "nothing was changed. The switches cannot be undone: make a backup, and confirm them with --yes");
    }
  }

  private void say(String line) {
    spec.commandLine().getOut().printf("%s%n", line).flush();
  }
}
