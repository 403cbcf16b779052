package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.protocol.view.View;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A view that replicas here report, and that is later than the known one. On a machine without
 * clients the file of views is behind.
 *
 * @param status of a replica that reports it
 * @param isConfirmed whether so many report it that a correct one is among them
 */
@NullMarked
public record ReportedView(JsonNode status, boolean isConfirmed) {
  /**
   * A single replica's word counts only if nothing better is at hand.
   *
   * @param isCurrent whether the group has just confirmed the known view
   */
  public static Optional<ReportedView> find(
      View known, boolean isCurrent, List<? extends JsonNode> rows) {
    List<? extends JsonNode> answers = rows.stream().filter(row -> row.has("members")).toList();
    List<? extends JsonNode> believed =
        Witnesses.of(known, known.faults())
            .believed(
                answers,
                row ->
                    Stream.of("view", "members", "learners", "faults", "rules")
                        .map(row::path)
                        .toList());
    List<? extends JsonNode> usable = believed.isEmpty() && !isCurrent ? answers : believed;
    return usable.stream()
        .filter(row -> row.path("view").asInt() > known.id())
        .max(Comparator.comparingInt(row -> row.path("view").asInt()))
        .map(row -> new ReportedView(row, !believed.isEmpty()));
  }

  /** Says whose word it is, unless it is confirmed. */
  public Optional<String> caveat() {
    return isConfirmed
        ? Optional.empty()
        : Optional.of(
            "The members, the tolerated faults and the rules are the word of replica %d, whose view %d too few others confirm."
                .formatted(status.path("replica").asInt(), status.path("view").asInt()));
  }
}
