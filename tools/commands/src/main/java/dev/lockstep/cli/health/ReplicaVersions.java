package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Which releases the replicas run that answered {@code status}. */
@NullMarked
public final class ReplicaVersions {
  private final Map<String, List<String>> replicasByRelease = new LinkedHashMap<>();
  private final Set<String> versions = new HashSet<>();
  private final Set<String> commits = new HashSet<>();

  public ReplicaVersions(List<? extends JsonNode> rows) {
    for (JsonNode row : rows) {
      if (row.has("regency") || row.has("version")) {
        versions.add(row.path("version").asText());
        if (row.has("commit")) {
          commits.add(row.path("commit").asText());
        }
        replicasByRelease
            .computeIfAbsent(release(row), any -> new ArrayList<>())
            .add(row.path("replica").asText());
      }
    }
  }

  private static String release(JsonNode row) {
    return row.has("version")
        ? row.path("version").asText()
            + (row.has("commit") ? " (commit " + row.path("commit").asText() + ")" : "")
        : "0.3 or earlier";
  }

  public boolean isMixed() {
    return versions.size() > 1 || commits.size() > 1;
  }

  /** One line for a uniform group, one more for each release of a mixed one, or none. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (isMixed()) {
      lines.add("The group is MIXED; 'lockstep roll' finishes an upgrade.");
    }
    replicasByRelease.forEach((release, replicas) ->
        lines.add(
            "Lockstep %s runs on replica%s %s."
                .formatted(
                    Text.printable(release),
                    replicas.size() == 1 ? "" : "s",
                    Text.printable(String.join(", ", replicas)))));
    return lines;
  }
}
