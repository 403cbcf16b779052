package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.OwnerConnection;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep leader} command. */
@Command(
    name = "leader",
    description = {
      "Change the leader of a running group.",
      "'lockstep status' shows the leader. A leader that is shut down hands over"
          + " automatically."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class LeaderCommand implements Runnable {
  private static final int POLL_MILLIS = 50;

  @Mixin private ClusterArgument folder;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  LeaderCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  @Command(
      name = "move",
      description = {
        "Hand the leadership to another replica, without a pause.",
        "This is a view change, so it needs the key in DIR/manager."
      },
      mixinStandardHelpOptions = true)
  int move(
      @Parameters(
              paramLabel = "ID",
              arity = "0..1",
              description = "The number of the replica (default: the next one in order).")
          Integer id,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              converter = Quantities.Seconds.class,
              defaultValue = "60",
              description = "How long to wait for it (default: ${DEFAULT-VALUE}).")
          int timeout,
      @Option(
              names = "--propose",
              paramLabel = "FILE",
              arity = "0..1",
              fallbackValue = "",
              description = OwnerConnection.PROPOSE_HELP)
          Path proposal,
      @Option(names = "--json", description = "Print one JSON object.") boolean json)
      throws IOException, InterruptedException {
    if (timeout < 1) {
      throw new ParameterException(
          spec.commandLine(), "--timeout is " + timeout + " but must be at least 1");
    }
    if (proposal != null && json) {
      throw new ParameterException(spec.commandLine(), "--propose has no result for --json");
    }
    PrintWriter out = spec.commandLine().getOut();
    ClusterDirectory directory = folder.open();
    PrintWriter progress = proposal != null ? out : new PrintWriter(Writer.nullWriter());
    try (GroupSession group = GroupSessions.open(directory, progress, timeout)) {
      int leader = id == null ? next(group.directory(), group.manager().view()) : id;
      if (proposal != null) {
        group.proposeTo(proposal);
      }
      group.change(now -> now.withLeader(leader));
      if (proposal != null) {
        return 0;
      }
      View view = group.manager().view();
      awaitLead(group.directory(), leader, timeout);
      if (json) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("leader", leader);
        result.put("view", view.id());
        result.put("first_instance", view.firstInstance());
        Json.print(out, result);
      } else {
        out.printf("Replica %d leads from instance %d on.%n", leader, view.firstInstance());
        out.flush();
      }
      return 0;
    }
  }

  /** Waits until the replicas here that take part, if there are any, follow the new leader. */
  private static void awaitLead(ClusterDirectory directory, int leader, int seconds)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    for (LocalReplica replica : LocalReplicas.ifAny(directory)) {
      AdminClient.Answer answer = replica.ask();
      while (answer.isHealthy() && answer.statusOrNull().path("leader").asInt() != leader) {
        if (System.nanoTime() > deadline) {
          throw new CommandFailure(
              "the view names replica %d, but replica %s leads now. See 'lockstep status'"
                  .formatted(leader, answer.statusOrNull().path("leader").asText()));
        }
        Thread.sleep(POLL_MILLIS);
        answer = replica.ask();
      }
    }
  }

  /** Who comes after the replica that leads now, as far as those here know. */
  private static int next(ClusterDirectory directory, View view) throws IOException {
    List<Integer> order = view.leaderOrder();
    for (LocalReplica replica : LocalReplicas.of(directory)) {
      AdminClient.Answer answer = replica.ask();
      if (answer.isHealthy()) {
        int now = order.indexOf(answer.statusOrNull().path("leader").asInt(-1));
        return order.get((now + 1) % order.size());
      }
    }
    throw new CommandFailure(
        "no local replica reports the current leader; give the id of the new one");
  }
}
