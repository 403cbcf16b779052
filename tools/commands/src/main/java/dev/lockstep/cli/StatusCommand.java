package dev.lockstep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.cli.access.AccessText;
import dev.lockstep.cli.health.GroupFolder;
import dev.lockstep.cli.health.GroupLines;
import dev.lockstep.cli.health.HealthLines;
import dev.lockstep.cli.health.RemoteReplicas;
import dev.lockstep.cli.health.ReplicaVersions;
import dev.lockstep.cli.health.ReportedView;
import dev.lockstep.cli.health.ServiceCodeLines;
import dev.lockstep.cli.health.Witnesses;
import dev.lockstep.cli.managers.DefaultQuota;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.GroupSurvey;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep status} command. */
@Command(
    name = "status",
    description = {
      "Show the status of each replica of a cluster.",
      "Asks the replicas whose folders are here through their admin endpoints. If DIR has a client, it asks the others through their client ports. The exit code is 0 if the replicas in DIR are healthy, and 1 if not. Where DIR has none, it covers the whole group."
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

  @Parameters(index = "0", paramLabel = "DIR", description = GroupFolder.HELP)
  private Path path;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  private List<ObjectNode> judged = List.of();

  /** Made by picocli. */
  StatusCommand() {}

  @Override
  public Integer call() throws IOException {
    GroupFolder folder = new GroupFolder(path);
    ClusterDirectory directory = folder.directory();
    ClusterConfig cluster = directory.cluster();
    Map<Integer, LocalReplica> here = new LinkedHashMap<>();
    for (LocalReplica replica : folder.replicas()) {
      here.put(replica.id(), replica);
    }
    Optional<GroupLines> group = Optional.empty();
    String unasked = "";
    if (!directory.group().stream().allMatch(member -> here.containsKey(member.id()))) {
      try (RemoteReplicas remote = folder.connect()) {
        group = Optional.of(new GroupLines(remote.survey()));
      } catch (IOException e) {
        if (here.isEmpty()) {
          throw e;
        }
        unasked = "The replicas elsewhere were not asked: " + e.getMessage() + ".";
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the status was interrupted", e);
      }
    }
    View view = group.map(each -> each.survey().view()).orElseGet(directory::view);
    // At once: each may take its time not to answer.
    List<ObjectNode> rows =
        view.everybody().map(each -> Contact.of(each, cluster)).toList().parallelStream()
            .map(member -> row(member, here.get(member.id())))
            .collect(Collectors.toCollection(ArrayList::new));
    Optional<ReportedView> later =
        ReportedView.find(view, group.filter(GroupLines::hasAnswers).isPresent(), rows);
    int faults = updateFromReplicas(view, later.map(ReportedView::status).orElse(null), rows);
    int rules = later.map(each -> each.status().path("rules").asInt()).orElse(view.rulesVersion());
    group.ifPresent(
        each -> rows.stream().filter(StatusCommand::isElsewhere).forEach(each::addToRow));
    long healthy = rows.stream().filter(row -> row.path("healthy").asBoolean()).count();
    if (json) {
      ObjectNode all = JsonNodeFactory.instance.objectNode();
      all.put("cluster", cluster.name());
      all.put("faults", faults);
      all.put("rules", rules);
      later.flatMap(ReportedView::caveat).ifPresent(caveat -> all.put("caveat", caveat));
      all.put("mixed", new ReplicaVersions(rows).isMixed());
      all.put("healthy", healthy);
      all.put("degraded", degraded(rows));
      GroupSurvey.spareByOwnWord(rows).ifPresent(spare -> all.put("spare", spare));
      group.ifPresent(each -> all.set("group", each.json()));
      all.putArray("replicas").addAll(rows);
      Json.print(spec.commandLine().getOut(), all);
    } else {
      print(directory, rows, group, faults, rules);
      later
          .flatMap(ReportedView::caveat)
          .ifPresent(caveat -> spec.commandLine().getOut().printf("%s%n", caveat).flush());
      if (!unasked.isEmpty()) {
        spec.commandLine().getOut().printf("%s%n", unasked).flush();
      }
      for (LocalReplica replica : here.values()) {
        replica.printUnfinished(spec.commandLine().getOut());
      }
    }
    if (here.isEmpty()) {
      judged = rows.stream().map(group.orElseThrow()::shown).toList();
      return group.orElseThrow().isHealthy() ? 0 : NOT_ALL;
    }
    judged = rows.stream().filter(row -> here.containsKey(row.path("replica").asInt())).toList();
    return !judged.isEmpty() && healthy == judged.size() && degraded(rows) == 0 ? 0 : NOT_ALL;
  }

  /**
   * Whether a replica that the exit code of {@link #call} covers may have this warning of its
   * service. One elsewhere does not say which it has.
   */
  public boolean mayHaveWarning(String warning) {
    return judged.stream()
        .anyMatch(row ->
            row.has("warnings")
                ? row.path("warnings").valueStream().anyMatch(each -> each.asText().equals(warning))
                : row.path("conditions").findValuesAsText("code").contains("service_warning"));
  }

  /**
   * Lists the replicas of the newest view, with their roles, and returns its f.
   *
   * @param newest a status with a later view than the known one, or null
   */
  private static int updateFromReplicas(View known, JsonNode newest, List<ObjectNode> rows) {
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
    roles.forEach((id, role) ->
        rows.add(
            JsonNodeFactory.instance
                .objectNode()
                .put("replica", id)
                .put("state", "elsewhere")
                .put("role", role)));
    return newest == null ? known.faults() : newest.path("faults").asInt();
  }

  private static boolean isElsewhere(JsonNode row) {
    return row.path("state").asText().equals("elsewhere");
  }

  private static String health(JsonNode row) {
    if (row.path("healthy").asBoolean() && !row.path("confirmed").asBoolean(true)) {
      return "UNCONFIRMED";
    }
    return isDegraded(row) ? "DEGRADED" : text(row.path("healthy"));
  }

  private static boolean isDegraded(JsonNode row) {
    return row.path("healthy").asBoolean() && row.path("degraded").asBoolean();
  }

  private static long degraded(List<ObjectNode> rows) {
    return rows.stream().filter(StatusCommand::isDegraded).count();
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

  private void print(
      ClusterDirectory directory,
      List<ObjectNode> found,
      Optional<GroupLines> group,
      int faults,
      int rules)
      throws IOException {
    List<ObjectNode> rows =
        group.map(each -> found.stream().map(each::shown).toList()).orElse(found);
    List<String[]> lines = new ArrayList<>();
    lines.add(Arrays.stream(COLUMNS).map(column -> column[0]).toArray(String[]::new));
    for (ObjectNode row : rows) {
      lines.add(
          Arrays.stream(COLUMNS)
              .map(column -> column[1].equals("healthy") ? health(row) : text(row.path(column[1])))
              .toArray(String[]::new));
    }
    PrintWriter out = spec.commandLine().getOut();
    List<Integer> elsewhere =
        found.stream()
            .filter(StatusCommand::isElsewhere)
            .map(row -> row.path("replica").asInt())
            .toList();
    boolean isWhole = elsewhere.isEmpty() || (group.isPresent() && elsewhere.size() == rows.size());
    List<ObjectNode> counted =
        isWhole ? rows : found.stream().filter(row -> !isElsewhere(row)).toList();
    out.printf(
        "Cluster %s: %d of %d replicas %s, %d may be faulty.%n",
        directory.cluster().name(),
        counted.stream().filter(row -> health(row).equals("yes")).count(),
        counted.size(),
        isWhole ? "healthy" : "in this folder healthy, " + elsewhere.size() + " elsewhere",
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

      if (row.path("needsRestore").asBoolean()) {
        out.printf(
            "Replica %s has lost its votes%s: by its word, the group cannot recover by itself. If"
                + " the others confirm that, put the data back, or restore a backup.%n",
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
    if (group.isPresent()) {
      group.get().lines(elsewhere).forEach(out::println);
    } else {
      GroupSurvey.spareByOwnWord(rows)
          .ifPresent(spare ->
              out.println(
                  HealthLines.describeSpare(spare)
                      + (isWhole ? "" : " That is the word of the replicas here.")));
    }
    new ReplicaVersions(rows).lines().forEach(out::println);
    boolean hasManagers =
        directory.view().managers().needed() > 0
            && !Applications.extensionOf(directory).isManagedByNodes();
    ServiceCodeLines.of(rows, Witnesses.of(directory.view(), faults), hasManagers)
        .forEach(out::println);

    out.printf(
        "The group runs under %s.%n",
        hasManagers ? Upgrades.describe(rules) : "rules version " + rules);
    if (hasManagers && !directory.cluster().isOpen()) {
      AccessText.warnings(group.map(each -> each.survey().view()).orElseGet(directory::view))
          .forEach(out::println);
    }
    DefaultQuota.remindIfNone(directory, found, out);
    out.flush();
  }

  private static String text(JsonNode value) {
    if (value.isMissingNode() || (value.isNumber() && value.asLong() < 0)) {
      return "-";
    }
    return value.isBoolean() ? (value.asBoolean() ? "yes" : "NO") : Text.printable(value.asText());
  }
}
