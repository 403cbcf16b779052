package dev.lockstep.cli.fabric;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.Text;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.RestoreRule;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.Operator;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.Commands.ChannelHeight;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.services.command.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric status} command. */
@Command(
    name = "status",
    description = {
      "Show the group's channels, and the status of the nodes and frontends on this machine.",
      "The exit code is 0 if the group answers and everything here runs, and 1 if not. 'lockstep"
          + " status DIR' shows the replicas in detail."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricStatusCommand implements Callable<Integer> {
  private static final int NOT_ALL = 1;

  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricStatusCommand() {}

  @Override
  public Integer call() throws IOException {
    FabricFolder folder = FabricFolder.open(directory);
    Map<String, Object> processes = new LinkedHashMap<>();
    boolean all = true;
    for (ProcessSpec each : FabricProcesses.of(folder)) {
      boolean runs =
          BackgroundProcesses.find(each).isPresent() || each.probe().unmanagedProcess().isPresent();
      processes.put(each.name(), runs ? "runs" : "down");
      all &= runs;
    }
    List<ChannelHeight> heights = heights(ClientDirectory.open(folder.cluster().firstClient()));
    List<String> warnings = new ArrayList<>(folder.expiryWarnings(Instant.now()));
    ConsortiumReport consortium;
    try (Operator operator = new Operator(folder)) {
      consortium = ConsortiumReport.of(operator);
      if (!consortium.directory().nodes().isEmpty()
          && RestoreRule.PAUSE.holdsUnder(folder.cluster().view().serviceVersion())) {
        for (String channel : operator.group().paused()) {
          warnings.add(
              "channel " + channel + " is paused after a restore; see 'lockstep fabric resume'");
          all = false;
        }
      }
    }
    warnings.addAll(warningsOfNodes(folder));
    consortium.directory().pending().stream()
        .filter(each -> each.action() == Directory.Action.REMOVE_CHANNEL)
        .map(Directory.Approval::channel)
        .distinct()
        .forEach(channel ->
            warnings.add(
                "further approvals will end channel %s; 'lockstep fabric remove --withdraw' takes one back"
                    .formatted(channel)));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      List<Map<String, Object>> channels = new ArrayList<>();
      for (ChannelHeight each : heights) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("channel", each.channel());
        row.put("height", each.height());
        row.put("configSequence", each.configSequence());
        row.put("waiting", each.waiting());
        channels.add(row);
      }
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("channels", channels);
      summary.put("processes", processes);
      summary.put("frontends", folder.listeners());
      consortium.addTo(summary);
      summary.put("warnings", warnings);
      Json.print(out, summary);
    } else {
      for (ChannelHeight each : heights) {
        out.printf(
            "channel %s: height %d, configuration %d, %d waiting%n",
            each.channel(), each.height(), each.configSequence(), each.waiting());
      }
      consortium.lines().forEach(out::println);
      processes.forEach((name, state) -> out.printf("%s: %s%n", name, state));
      for (Map.Entry<String, String> each : folder.listeners().entrySet()) {
        out.printf("%s: listens at %s%n", each.getKey(), each.getValue());
      }
      warnings.forEach(warning -> out.println("WARNING: " + warning + "."));
      out.flush();
    }
    return all ? 0 : NOT_ALL;
  }

  /** What the ordering service reports to {@code lockstep status}, once for all nodes here. */
  private static Set<String> warningsOfNodes(FabricFolder folder) throws IOException {
    Set<String> warnings = new LinkedHashSet<>();
    for (Path node : folder.nodes()) {
      JsonNode status =
          LocalReplicas.isInUse(node)
              ? AdminClient.status(ReplicaDirectory.openWithoutKeys(node)).statusOrNull()
              : null;
      for (JsonNode each : status == null ? List.<JsonNode>of() : status.path("conditions")) {
        if (each.path("code").asText().equals("service_warning")) {
          String remedy = each.path("remedy").asText().replaceFirst("\\.$", "");
          warnings.add(Text.printable(each.path("message").asText() + ". " + remedy));
        }
      }
    }
    return warnings;
  }

  private static List<ChannelHeight> heights(ClientDirectory client) {
    try (ServiceProxy group =
        ServiceProxy.builder(client.cluster(), client.credentials())
            .views(client.views())
            .build()) {
      return Commands.readHeights(group.invokeUnordered(Commands.heights()));
    } catch (RefusedException e) {
      throw new CommandFailure("the group's answer is malformed: " + e.getMessage());
    }
  }
}
