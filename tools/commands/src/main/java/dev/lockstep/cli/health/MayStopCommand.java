package dev.lockstep.cli.health;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep may-stop} command. */
@Command(
    name = "may-stop",
    description = {
      "Check that the group keeps its quorum if a replica stops now.",
      "The exit code is 0 if the other members that count are a quorum, and 1 if not, or if the group cannot be reached. A replica that every quorum needs may stop while enough others count. The answer reserves nothing, so stop one replica at a time."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class MayStopCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = GroupFolder.HELP)
  private Path path;

  @Option(
      names = "--replica",
      paramLabel = "ID",
      description =
          "The replica (default: the only one in DIR). One on another machine is checked through the client ports.")
  private @Nullable Integer replica;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "0",
      description =
          "Wait until it may stop, and give up after this time without progress (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Mixin private ReportOption report;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  MayStopCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    GroupFolder folder = new GroupFolder(path);
    List<LocalReplica> here = folder.replicas();
    if (seconds < 0) {
      throw new ParameterException(spec.commandLine(), "--wait must not be negative");
    } else if (replica == null && here.size() != 1) {
      throw new ParameterException(
          spec.commandLine(),
          path + " holds " + here.size() + " replicas, so name one with --replica");
    }
    int id = replica == null ? here.get(0).id() : replica;
    Optional<LocalReplica> local = here.stream().filter(each -> each.id() == id).findAny();
    if (local.isEmpty()) {
      try (RemoteReplicas group = folder.connect()) {
        List<Integer> all = group.survey().everybody();
        if (!all.contains(id)) {
          throw new IOException("there is no replica " + id + "; the group has " + all);
        }
        return check(id, group);
      }
    } else if (local.get().isInUse() || local.get().ask().statusOrNull() != null) {
      return check(id, new AdminEndpoints(folder.directory(), here));
    }
    if (local.get().isRetired()) {
      report.say("Replica %d has left the group.", id);
      return report.result("replica", id, "mayStop", true);
    }
    // Its folder may be a copy that stayed behind when the replica went to its machine.
    if (folder.hasClient()) {
      try (RemoteReplicas group = folder.connect()) {
        return check(id, group);
      }
    }
    report.result("replica", id, "mayStop", false);
    AdminClient.refuseCopy(local.get().directory());
    throw new CommandFailure(
        "replica %d does not run from this folder, which has no client to ask the group whether it runs elsewhere; use a folder with a client"
            .formatted(id));
  }

  private int check(int id, ReplicaSource source) throws IOException, InterruptedException {
    Optional<StopCheck> last = new RestartWaits(source, report.text()).lastCheck(id, seconds);
    report.result("replica", id, "mayStop", last.filter(StopCheck::mayStop).isPresent());
    report.say(
        RestartWaits.require(id, last, "must not stop").isEssential()
            ? "Replica %d may stop, but every quorum needs it, so clients wait until it is back."
            : "Replica %d may stop: the others are a quorum.",
        id);
    return 0;
  }
}
