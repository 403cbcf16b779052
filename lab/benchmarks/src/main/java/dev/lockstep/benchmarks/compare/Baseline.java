package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.report.Spread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The figures of an earlier run, to see what became slower since. Machines differ from day to day,
 * so throughputs are compared as parts of the bare pattern's of their own round.
 */
public final class Baseline {
  /** Less than that is noise, however near the rounds are to each other. */
  private static final double NOISE = 0.07;

  private final JsonNode figures;
  private final int warmupSeconds;

  private Baseline(JsonNode figures, int warmupSeconds) {
    this.figures = figures;
    this.warmupSeconds = warmupSeconds;
  }

  /** For which sides were loaded before they were measured; who compares does the same. */
  public int warmupSeconds() {
    return warmupSeconds;
  }

  /** The value of {@code --fsync} in that run. */
  public Plan.Fsync fsync() {
    // With --full, the Byzantine side alone also runs in the other mode.
    List<String> sides = figures.findValuesAsText("side");
    if (sides.contains(Sides.lockstepCrash(1, false).name())
        && sides.contains(Sides.lockstepCrash(1, true).name())) {
      return Plan.Fsync.BOTH;
    }
    for (JsonNode figure : figures) {
      String side = figure.path("side").asText();
      if (side.startsWith("lockstep")) {
        return side.contains("+fsync") ? Plan.Fsync.YES : Plan.Fsync.NO;
      }
    }
    return Plan.Fsync.YES;
  }

  /**
   * Reads what {@code lockstep compare --json} has printed.
   *
   * @throws IOException if the file is not there, or is something else
   */
  public static Baseline read(Path file) throws IOException {
    JsonNode root;
    try {
      root = new ObjectMapper().readTree(file.toFile());
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new IOException(file + " is not valid JSON: " + e.getOriginalMessage(), e);
    }
    if (!root.path("figures").isArray() || !root.path("warmup_seconds").isInt()) {
      throw new IOException(file + " has no figures of 'lockstep compare --json'");
    }
    return new Baseline(root.get("figures"), root.get("warmup_seconds").asInt());
  }

  /** What was compared, and a sentence for each load that became slower. */
  public record Verdict(int compared, List<String> slower) {}

  /** Looks for what is in both runs: all rounds of this one below all rounds of that one. */
  public Verdict against(Results now) {
    int compared = 0;
    List<String> slower = new ArrayList<>();
    for (Results.Cell cell : now.cells()) {
      JsonNode before = find(cell);
      if (before == null || !before.has("of_floor") || cell.side().system().equals("floor")) {
        continue;
      }
      Spread part = now.ofFloor(cell).orElse(null);
      if (part == null) {
        continue;
      }
      compared++;
      JsonNode then = before.get("of_floor");
      double median = then.get("median").asDouble();
      if (part.most() < then.get("least").asDouble() && part.median() < median * (1 - NOISE)) {
        slower.add(
            String.format(
                Locale.ROOT,
                "%s, %s: %.1f %% of the bare pattern's throughput (%.1f to %.1f), was %.1f %%"
                    + " (%.1f to %.1f)",
                cell.side().name(),
                cell.load().describe(),
                100 * part.median(),
                100 * part.least(),
                100 * part.most(),
                100 * median,
                100 * then.get("least").asDouble(),
                100 * then.get("most").asDouble()));
      }
    }
    return new Verdict(compared, slower);
  }

  private JsonNode find(Results.Cell cell) {
    Map<String, String> wanted =
        Map.of(
            "side", cell.side().name(),
            "bytes", Integer.toString(cell.load().bytes()),
            "clients", Integer.toString(cell.load().clients()),
            "in_flight", Integer.toString(cell.load().inFlight()),
            "connections", cell.load().own() ? "own" : "shared",
            "reads_percent", Integer.toString(cell.load().reads()));
    for (JsonNode figure : figures) {
      if (wanted.entrySet().stream()
          .allMatch(each -> figure.path(each.getKey()).asText().equals(each.getValue()))) {
        return figure;
      }
    }
    return null;
  }
}
