package dev.lockstep.cli.diversity;

import dev.lockstep.apps.diversity.pool.Journal;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Plan;
import dev.lockstep.apps.diversity.rotation.Rotation;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.GroupSession;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code lockstep diversity rotate} command. */
@Command(
    name = "rotate",
    description = {
      "Replace one replica of a running group, if a replacement is due.",
      "Without --apply or --propose it changes nothing. It continues an unfinished replacement"
          + " first. Exits with 1 if a replacement fails or the pool cannot solve a problem."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class RotateCommand implements Callable<Integer> {
  private static final int GROUP_SECONDS = 60;

  @Parameters(index = "0", paramLabel = "DIR", description = "The folder of the cluster.")
  private Path folder;

  @Mixin private Inputs inputs;

  @Option(
      names = "--apply",
      description =
          "Change the group with the manager keys in DIR. Anybody who controls this machine can"
              + " then replace all replicas.")
  private boolean apply;

  @Option(
      names = "--propose",
      paramLabel = "FILE",
      description =
          "Write each view change to this file, for 'view approve' and 'view submit'. Run the"
              + " command again after each submission.")
  private @Nullable Path proposal;

  @Option(
      names = "--cancel",
      description = "Undo the unfinished replacement, unless the new replica has its vote already.")
  private boolean cancel;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "600",
      description =
          "How long each program may run, and the new replica may take to catch up (default:"
              + " ${DEFAULT-VALUE}).")
  private int timeout;

  /** Made by picocli. */
  RotateCommand() {}

  private boolean isDryRun() {
    return !apply && proposal == null;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    inputs.require(!apply || proposal == null, "give either --apply or --propose, not both");
    inputs.require(!cancel || !isDryRun(), "--cancel needs --apply or --propose");
    inputs.require(timeout >= 1, "--timeout is " + timeout + " but must be at least 1");
    Pool pool = inputs.pool();
    ClusterDirectory directory = ClusterDirectory.open(folder);
    if (isDryRun()) {
      return run(pool, directory);
    }
    try (FileChannel lock =
        FileChannel.open(
            pool.sibling("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw new CommandFailure("another rotate is running with " + pool.file());
      }
      return run(pool, directory);
    }
  }

  private int run(Pool pool, ClusterDirectory directory) throws IOException, InterruptedException {
    try (GroupSession group = GroupSessions.open(directory, inputs.out(), GROUP_SECONDS)) {
      Rotation rotation = new Rotation(group, directory, pool, proposal, timeout);
      Journal.Pending pending = rotation.journal().pending();
      if (pending != null) {
        inputs.say(
            "The replacement of replica %d by replica %d is unfinished since %s.%s",
            pending.replacement().old().replica(),
            pending.replacement().fresh().replica(),
            pending.replacement().at(),
            isDryRun() ? " --apply or --propose continues it." : "");
        if (isDryRun() || !rotation.resume(cancel)) {
          return 0;
        }
      }
      if (cancel) {
        inputs.say("No replacement is in progress now.");
        return 0;
      }
      return replaceIfDue(pool, rotation);
    }
  }

  private int replaceIfDue(Pool pool, Rotation rotation) throws IOException, InterruptedException {
    List<Member> members = rotation.members();
    Plan plan =
        Plan.of(inputs.assess(pool, null, members), members, rotation.journal()::isQuarantined);
    PlanCommand.printReasons(inputs, pool, plan);
    Plan.Choice choice = plan.draw(new SecureRandom()).orElse(null);
    Optional<Instant> pause = rotation.pausedUntil();
    if (choice != null && pause.isPresent()) {
      inputs.say("min-interval allows the next replacement at %s.", pause.get());
    } else if (choice != null) {
      inputs.say(
          "%s %s with %s. The risk is then %.2f.",
          isDryRun() ? "--apply or --propose could replace" : "Replacing",
          choice.old(),
          choice.image().id(),
          choice.risk());
      if (apply) {
        inputs.say(
            "The manager keys in %s can replace all replicas. With --propose they can stay elsewhere.",
            folder);
      }
      if (!isDryRun()) {
        rotation.begin(choice);
      }
    }
    return plan.alarms().isEmpty() ? 0 : 1;
  }
}
