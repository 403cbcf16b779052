package dev.lockstep.cli.view;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.GroupSession;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The picocli mixin with which an operator overrides the checks of a view change. */
@NullMarked
public final class ForceOptions {
  @Option(
      names = "--force",
      scope = ScopeType.INHERIT,
      description =
          "Remove members even if too few of the others have a ledger's whole archive, give up every secret that the change endangers, and change the policy, the rules or the service's version even if replicas seem to run older code.")
  private boolean force;

  @Option(
      names = "--give-up",
      paramLabel = "NAME",
      split = ",",
      scope = ScopeType.INHERIT,
      description = Loss.HELP)
  private List<String> givenUp = new ArrayList<>();

  /** Opens a session with these overrides. */
  public GroupSession open(ClusterDirectory directory, PrintWriter out, int timeout)
      throws IOException, InterruptedException {
    GroupSession group =
        new GroupSession(
            directory,
            GroupSessions.listener(out, Applications.extensionOf(directory), force, givenUp),
            timeout);
    if (force) {
      group.assumeUpgraded();
    }
    return group;
  }
}
