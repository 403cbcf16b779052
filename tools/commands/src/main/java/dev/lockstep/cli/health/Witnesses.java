package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which words of single replicas {@code status} may show as the group's.
 *
 * @param needed how many members must agree, so that a correct one is among them
 */
@NullMarked
public record Witnesses(int needed) {
  public static Witnesses of(View view, int faults) {
    return new Witnesses(view.byzantine() ? faults + 1 : 1);
  }

  /** The rows whose claim enough members make. */
  public <T extends JsonNode> List<T> believed(List<T> rows, Function<JsonNode, Object> claim) {
    return rows.stream()
        .filter(row ->
            rows.stream()
                    .filter(other -> !other.path("role").asText().equals("learner"))
                    .filter(other -> claim.apply(other).equals(claim.apply(row)))
                    .count()
                >= needed)
        .toList();
  }
}
