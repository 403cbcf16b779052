package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.launch.GroupSurvey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code lockstep status} adds about replicas on other machines, and about the whole group.
 */
@NullMarked
public record GroupLines(GroupSurvey survey) {
  /**
   * Adds the key {@code reported} to the row of a replica that has answered, and {@code confirmed}.
   */
  public void addToRow(ObjectNode row) {
    int id = row.path("replica").asInt();
    row.set("reported", survey.statuses().get(id));
    row.put("confirmed", survey.isConfirmed(id));
  }

  /** The row as the table shows it. The versions in force come from the certified view. */
  public ObjectNode shown(ObjectNode row) {
    if (!row.has("reported")) {
      return row;
    }
    ObjectNode shown = row.deepCopy();
    if (!(shown.remove("reported") instanceof ObjectNode reported)) {
      return shown.put("state", "no answer").put("healthy", false);
    }
    int version = survey.view().serviceVersion();
    if (reported.path("code") instanceof ObjectNode code) {
      code.put("versionInForce", Math.min(version, code.path("versionInForce").asInt()));
    }
    return shown
        .<ObjectNode>setAll(reported)
        .put("serviceVersion", version)
        .put("role", row.path("role").asText());
  }

  /** Without an answer, the survey has only the view of the client's folder. */
  public boolean hasAnswers() {
    return !survey.statuses().isEmpty();
  }

  public boolean isHealthy() {
    return survey.healthy().size() == survey.everybody().size() && survey.spare() >= 0;
  }

  public ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("view", survey.view().id())
        .put("replicas", survey.everybody().size())
        .put("healthy", survey.healthy().size())
        .put("spare", survey.spare())
        .put("mixed", new ReplicaVersions(List.copyOf(survey.statuses().values())).isMixed());
  }

  /** For the rows of these replicas. */
  public List<String> lines(List<Integer> elsewhere) {
    List<String> lines = new ArrayList<>();
    lines.add("The rows and remarks of replicas %s are each one's own word.".formatted(elsewhere));
    for (int id : survey.everybody()) {
      if (survey.status(id).path("healthy").asBoolean() && !survey.isConfirmed(id)) {
        lines.add(
            "Replica %d calls itself healthy, but too few other members see it vote."
                .formatted(id));
      }
    }
    lines.add(
        "In the whole group, %d of %d replicas are healthy, counting only members that the others confirm."
            .formatted(survey.healthy().size(), survey.everybody().size()));
    lines.add(HealthLines.describeSpare(survey.spare()));
    return lines;
  }
}
