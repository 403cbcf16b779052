package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Text;
import dev.lockstep.network.wire.ServiceRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Says which code of a user's service the replicas run that answered {@code status}. */
@NullMarked
public final class ServiceCodeLines {
  private ServiceCodeLines() {}

  /**
   * A built-in service's code is that of the release, so only its version is named.
   *
   * @param canSwitch whether the group has managers, who can switch the version
   */
  public static List<String> of(
      List<? extends JsonNode> rows, Witnesses witnesses, boolean canSwitch) {
    List<? extends JsonNode> answers =
        rows.stream().filter(row -> row.path("code").isObject()).toList();
    Map<String, List<Integer>> replicasByCode = new LinkedHashMap<>();
    boolean hasVersions = false;
    for (JsonNode row : answers) {
      JsonNode code = row.path("code");
      ServiceRange range =
          new ServiceRange(code.path("oldestVersion").asInt(), code.path("version").asInt());
      hasVersions |= range.newest() > 1;
      if (!row.path("service").asText().startsWith("dev.lockstep.")) {
        replicasByCode
            .computeIfAbsent(
                Text.printable(
                    code.path("fingerprint").asText() + " (" + range + ")" + build(code)),
                any -> new ArrayList<>())
            .add(row.path("replica").asInt());
      }
    }
    List<String> lines = new ArrayList<>();
    replicasByCode.forEach(
        (code, ids) -> lines.add("Service code %s runs on replicas %s.".formatted(code, ids)));
    if (!lines.isEmpty() || (hasVersions && canSwitch)) {
      lines.add(describeVersion(answers, witnesses, replicasByCode.size() <= 1));
    }
    return lines;
  }

  private static String build(JsonNode code) {
    return code.path("build").isTextual() ? " with build " + code.path("build").asText() : "";
  }

  private static String describeVersion(
      List<? extends JsonNode> answers, Witnesses witnesses, boolean isOneBuild) {
    List<? extends JsonNode> believed = witnesses.believed(answers, ServiceCodeLines::inForce);
    if (believed.isEmpty()) {
      return answers.stream()
          .map(row ->
              "replica %d runs version %d".formatted(row.path("replica").asInt(), inForce(row)))
          .collect(
              Collectors.joining(", ", "Too few members confirm the service's version: ", "."));
    }
    int ofView =
        witnesses.believed(answers, ServiceCodeLines::ofView).stream()
            .mapToInt(ServiceCodeLines::ofView)
            .reduce(1, Math::max);
    int common =
        answers.stream()
            .mapToInt(row -> row.path("code").path("version").asInt())
            .min()
            .orElseThrow();
    return "The service runs version %d%s."
        .formatted(
            believed.stream().mapToInt(ServiceCodeLines::inForce).reduce(1, Math::max),
            common > ofView && isOneBuild
                ? "; 'lockstep view upgrade-service DIR' switches to version " + common
                : "");
  }

  private static int ofView(JsonNode row) {
    return row.path("serviceVersion").asInt();
  }

  private static int inForce(JsonNode row) {
    return Math.max(1, row.path("code").path("versionInForce").asInt(ofView(row)));
  }
}
