package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.cli.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** What {@code lockstep status} says about the conditions that the replicas report. */
@NullMarked
public final class HealthLines {
  /** The command has fuller lines for these. */
  private static final Set<String> DETAILED = Set.of("stopped", "transferring");

  private HealthLines() {}

  public static List<String> of(List<ObjectNode> rows) {
    Map<String, List<String>> reporters = new LinkedHashMap<>();
    for (ObjectNode row : rows) {
      sentences(row)
          .forEach(text ->
              reporters
                  .computeIfAbsent(text, any -> new ArrayList<>())
                  .add(row.path("replica").asText()));
    }
    List<String> lines = new ArrayList<>();
    reporters.forEach((text, ids) ->
        lines.add(
            Text.printable(
                (ids.size() == 1 ? "Replica " : "Replicas ")
                    + String.join(", ", ids)
                    + ": "
                    + text)));
    for (int peer : divergedElsewhere(rows)) {
      List<Integer> accusers =
          rows.stream()
              .filter(row -> Redundancy.ids(row.path("divergedPeers")).contains(peer))
              .map(row -> row.path("replica").asInt())
              .toList();
      lines.add(
          "Replica %d has diverged, according to replicas %s; 'lockstep status' on its machine says more."
              .formatted(peer, accusers));
    }
    return lines;
  }

  public static String describeSpare(int spare) {
    return spare < 0
        ? "The members that can vote are NO QUORUM."
        : "Members to spare: " + spare + ".";
  }

  /** Those that answered here say it themselves. */
  private static Set<Integer> divergedElsewhere(List<ObjectNode> rows) {
    Set<Integer> diverged = new TreeSet<>();
    rows.forEach(row -> diverged.addAll(Redundancy.ids(row.path("divergedPeers"))));
    rows.stream()
        .filter(row ->
            row.has("divergedAt")
                || row.path("conditions").findValuesAsText("code").contains("diverged"))
        .forEach(row -> diverged.remove(row.path("replica").asInt()));
    return diverged;
  }

  static List<String> sentences(JsonNode row) {
    List<String> all = new ArrayList<>();
    for (JsonNode each : row.path("conditions")) {
      if (each.path("code").asText().equals("service_stuck")) {
        all.add(each.path("remedy").asText() + " [service_stuck]");
      } else if (!DETAILED.contains(each.path("code").asText())) {
        all.add(
            "%s. %s [%s]"
                .formatted(
                    each.path("message").asText(),
                    each.path("remedy").asText(),
                    each.path("code").asText()));
      }
    }
    if (row.path("misplaced").isTextual()) {
      all.add(row.path("misplaced").asText() + ".");
    }
    return all;
  }
}
