package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Text;
import dev.lockstep.network.wire.ServiceRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  public static List<String> of(List<? extends JsonNode> rows, boolean canSwitch) {
    Map<String, List<Integer>> replicasByCode = new LinkedHashMap<>();
    int inForce = 1;
    int ofView = 1;
    boolean hasVersions = false;
    int common = Integer.MAX_VALUE;
    for (JsonNode row : rows) {
      JsonNode code = row.path("code");
      if (!code.isObject()) {
        continue;
      }
      ServiceRange range =
          new ServiceRange(code.path("oldestVersion").asInt(), code.path("version").asInt());
      ofView = Math.max(ofView, row.path("serviceVersion").asInt());
      inForce =
          Math.max(inForce, code.path("versionInForce").asInt(row.path("serviceVersion").asInt()));
      common = Math.min(common, range.newest());
      hasVersions |= range.newest() > 1;
      if (!row.path("service").asText().startsWith("dev.lockstep.")) {
        replicasByCode
            .computeIfAbsent(
                Text.printable(code.path("fingerprint").asText()) + " (" + range + ")",
                any -> new ArrayList<>())
            .add(row.path("replica").asInt());
      }
    }
    List<String> lines = new ArrayList<>();
    replicasByCode.forEach(
        (code, ids) -> lines.add("Service code %s runs on replicas %s.".formatted(code, ids)));
    if (!lines.isEmpty() || (hasVersions && canSwitch)) {
      lines.add(
          "The service runs version %d%s."
              .formatted(
                  inForce,
                  common > ofView
                      ? "; 'lockstep view upgrade-service DIR' switches to version " + common
                      : ""));
    }
    return lines;
  }
}
