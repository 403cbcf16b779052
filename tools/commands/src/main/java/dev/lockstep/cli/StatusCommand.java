package dev.lockstep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.cli.cluster.HealthLines;
import dev.lockstep.cli.cluster.ReplicaVersions;
import dev.lockstep.cli.cluster.ServiceCodeLines;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.view.ViewUpgradeRulesCommand;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep status} command. */
@Command(
    name = "status",
    description = {
      "Show the status of each replica of a cluster.",
      "Queries the admin endpoints of the replicas whose folders are here. The"
          + " exit code is 0 if all of them are healthy, and 1 if not."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class StatusCommand implements Callable<Integer> {
  private static final int NOT_ALL = 1;

  /** A title, and the key of an answer in which its value is. */
  private static final String[][] COLUMNS = {
    {"ID", "replica"},
    {"ADDRESS", "address"},
    {"STATE", "state"},
    {"HEALTHY", "healthy"},
    {"VIEW", "view"},
    {"REGENCY", "regency"},
    {"LEADER", "leader"},
    {"DECIDED", "lastDelivered"},
    {"LAG", "lag"},
    {"PENDING", "pendingRequests"},
    {"CLIENTS", "clients"},
    {"ROLE", "role"}
  };

  @Mixin private ClusterArgument folder;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  StatusCommand() {}

  @Override
  public Integer call() throws IOException {
    ClusterDirectory directory = folder.open();
    ClusterConfig cluster = directory.cluster();
    Map<Integer, LocalReplica> here = new LinkedHashMap<>();
    for (LocalReplica replica : LocalReplicas.of(directory)) {
      here.put(replica.id(), replica);
    }
    // At once: each may take its time not to answer.
    List<ObjectNode> rows =
        directory.group().parallelStream()
            .map(member -> row(member, here.get(member.id())))
            .collect(Collectors.toCollection(ArrayList::new));
    int faults = updateFromReplicas(directory, rows);
    long healthy = rows.stream().filter(row -> row.path("healthy").asBoolean()).count();
    if (json) {
      ObjectNode all = JsonNodeFactory.instance.objectNode();
      all.put("cluster", cluster.name());
      all.put("faults", faults);
      all.put("rules", rules(directory, rows));
      all.put("mixed", new ReplicaVersions(rows).isMixed());
      all.put("healthy", healthy);
      all.put("degraded", degraded(rows));
      HealthLines.spare(rows).ifPresent(spare -> all.put("spare", spare));
      all.putArray("replicas").addAll(rows);
      Json.print(spec.commandLine().getOut(), all);
    } else {
      print(directory, rows, healthy - degraded(rows), faults);
      for (LocalReplica replica : here.values()) {
        replica.printUnfinished(spec.commandLine().getOut());
      }
    }
    long local = rows.stream().filter(row -> here.containsKey(row.path("replica").asInt())).count();
    return local > 0 && healthy == local && degraded(rows) == 0 ? 0 : NOT_ALL;
  }

  /**
   * Lists the replicas of the newest view, with their roles, and returns its f. On a machine
   * without clients the file of views is behind, and a replica here knows better.
   */
  private static int updateFromReplicas(ClusterDirectory directory, List<ObjectNode> rows) {
    View known = directory.view();
    JsonNode newest =
        rows.stream()
            .filter(row -> row.has("members") && row.path("view").asInt() > known.id())
            .max(Comparator.comparingInt(row -> row.path("view").asInt()))
            .orElse(null);
    Map<Integer, String> roles = new TreeMap<>();
    if (newest == null) {
      known.members().forEach(member -> roles.put(member.replica(), "member"));
      known.learners().forEach(learner -> roles.put(learner.replica(), "learner"));
    } else {
      newest.path("members").forEach(member -> roles.put(member.path("replica").asInt(), "member"));
      newest.path("learners").forEach(learner -> roles.put(learner.asInt(), "learner"));
    }
    rows.removeIf(row -> !roles.containsKey(row.path("replica").asInt()));
    rows.forEach(row -> row.put("role", roles.remove(row.path("replica").asInt())));
    roles.forEach(
        (id, role) ->
            rows.add(
                JsonNodeFactory.instance
                    .objectNode()
                    .put("replica", id)
                    .put("state", "elsewhere")
                    .put("role", role)));
    return newest == null ? known.faults() : newest.path("faults").asInt();
  }

  private static boolean isDegraded(JsonNode row) {
    return row.path("healthy").asBoolean() && row.path("degraded").asBoolean();
  }

  private static long degraded(List<ObjectNode> rows) {
    return rows.stream().filter(StatusCommand::isDegraded).count();
  }

  private static int rules(ClusterDirectory directory, List<ObjectNode> rows) {
    return rows.stream()
        .mapToInt(row -> row.path("rules").asInt())
        .reduce(directory.view().rulesVersion(), Math::max);
  }

  private static ObjectNode row(ClusterConfig.Member member, LocalReplica replica) {
    ObjectNode row = JsonNodeFactory.instance.objectNode();
    row.put("replica", member.id());
    row.put("address", member.host() + ":" + member.clientPort());
    if (replica == null) {
      return row.put("state", "elsewhere");
    }
    try {
      AdminClient.Answer answer = replica.ask();
      if (answer.statusOrNull() != null) {
        return row.setAll((ObjectNode) answer.statusOrNull());
      }
      boolean runs = replica.process().isPresent() || replica.isInUse();
      replica
          .unfinished()
          .ifPresent(command -> row.put(runs ? "stuck" : "endedDuring", command.describe()));
      return row.put("healthy", false)
          .put("state", runs ? "no answer" : replica.isRetired() ? "retired" : "down")
          .put("stranger", answer.strangerOrNull());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void print(ClusterDirectory directory, List<ObjectNode> rows, long healthy, int faults) {
    List<String[]> lines = new ArrayList<>();
    lines.add(Arrays.stream(COLUMNS).map(column -> column[0]).toArray(String[]::new));
    for (ObjectNode row : rows) {
      lines.add(
          Arrays.stream(COLUMNS)
              .map(
                  column ->
                      column[1].equals("healthy") && isDegraded(row)
                          ? "DEGRADED"
                          : text(row.path(column[1])))
              .toArray(String[]::new));
    }
    PrintWriter out = spec.commandLine().getOut();
    long elsewhere =
        rows.stream().filter(row -> row.path("state").asText().equals("elsewhere")).count();
    out.printf(
        "Cluster %s: %d of %d replicas %s, %d may be faulty.%n",
        directory.cluster().name(),
        healthy,
        rows.size() - elsewhere,
        elsewhere == 0 ? "healthy" : "in this folder healthy, " + elsewhere + " elsewhere",
        faults);
    for (String[] line : lines) {
      StringBuilder text = new StringBuilder();
      for (int column = 0; column < line.length; column++) {
        int at = column;
        int width = lines.stream().mapToInt(each -> each[at].length()).max().orElse(0);
        text.append(String.format("%-" + (width + 2) + "s", line[column]));
      }
      out.println(text.toString().stripTrailing());
    }
    for (ObjectNode row : rows) {
      if (row.path("stranger").isTextual()) {
        out.printf(
            "Replica %s does not answer: %s.%n",
            row.path("replica").asText(), Text.printable(row.path("stranger").asText()));
      } else if (row.path("reason").isTextual()) {
        out.printf(
            "Replica %s has stopped: %s%n",
            row.path("replica").asText(), Text.printable(row.path("reason").asText()));
      }
      JsonNode alsoLost = row.path("alsoLost");
      // Replicas of release 1e4b0723 do not report needsRestore.
      if (row.path("needsRestore").asBoolean(alsoLost.size() + 1 > Math.max(1, faults))) {
        out.printf(
            "Replica %s has lost its votes%s: the group cannot recover by itself. Put"
                + " the data back, or restore a backup.%n",
            row.path("replica").asText(),
            alsoLost.isEmpty() ? "" : ", and so have replicas " + alsoLost);
      }
      JsonNode transfer = row.path("transfer");
      if (transfer.isObject()) {
        out.printf(
            "Replica %s is in a state transfer (%s): %s of %s pieces of instance %s,"
                + " offered by replica %s.%n",
            row.path("replica").asText(),
            transfer.path("phase").asText(),
            text(transfer.path("piecesDone")),
            text(transfer.path("pieces")),
            text(transfer.path("instance")),
            text(transfer.path("source")));
      }
    }
    HealthLines.of(rows).forEach(out::println);
    new ReplicaVersions(rows).lines().forEach(out::println);
    boolean hasManagers = directory.view().managers().needed() > 0;
    ServiceCodeLines.of(rows, hasManagers).forEach(out::println);
    int rules = rules(directory, rows);
    out.printf(
        "The group runs under %s.%n",
        hasManagers ? ViewUpgradeRulesCommand.describe(rules) : "rules version " + rules);
    Applications.all().forEach(application -> application.afterStatus(directory, rows, out));
    out.flush();
  }

  private static String text(JsonNode value) {
    if (value.isMissingNode() || (value.isNumber() && value.asLong() < 0)) {
      return "-";
    }
    return value.isBoolean() ? (value.asBoolean() ? "yes" : "NO") : Text.printable(value.asText());
  }
}
