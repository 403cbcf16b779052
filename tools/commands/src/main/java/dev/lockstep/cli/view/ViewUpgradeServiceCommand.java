package dev.lockstep.cli.view;

import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.cluster.TrialOption;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.launch.DeployedVersions;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.SwitchOutcome;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code lockstep view upgrade-service} command. */
@Command(
    name = "upgrade-service",
    description = {
      "Switch the service to a later version, at one instance. This cannot be undone.",
      "First deploy code that implements VersionedService to all members and learners. Where a replica is in"
          + " DIR, the migration is tried on a copy of its state first."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewUpgradeServiceCommand implements Callable<Integer> {
  @ParentCommand private ViewCommand view;

  @Parameters(
      paramLabel = "VERSION",
      arity = "0..1",
      description = "The version (default: the newest that is deployed).")
  private @Nullable Integer version;

  @Mixin private TrialOption trial;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ViewUpgradeServiceCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (GroupSession group = view.open()) {
      View now = group.manager().view();
      int wanted = version == null ? DeployedVersions.of(group).newest() : version;
      if (wanted == now.serviceVersion()) {
        SwitchOutcome.require(group);
        group.say(
            "The service already runs version %d%s.",
            wanted, version == null ? ", and no replica that answers has a later one" : "");
        return 0;
      }
      Upgrades.require(GroupRule.SERVICE_VERSIONS, now);
      if (wanted > now.serviceVersion()) {
        trial.requireMigration(
            LocalReplicas.ifAny(view.directory()), wanted, spec.commandLine().getOut());
      }
      group.change(change -> change.withServiceVersion(wanted));
      if (!group.isProposing()) {
        SwitchOutcome.require(group);
        group.say("The service runs version %d.", wanted);
      }
      return 0;
    }
  }
}
