package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.report.MarkdownTable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The few figures of {@code performance-baseline.json} that the README repeats. */
@NullMarked
final class Headline {
  private static final List<String> SIDES =
      List.of("lockstep+fsync", "lockstep-crash+fsync", "jraft+fsync");

  private static final String RATE = "throughput";

  private Headline() {}

  static String toMarkdown(JsonNode baseline) {
    MarkdownTable table =
        new MarkdownTable("", "Lockstep, Byzantine", "Lockstep, crash", "SOFAJRaft");
    table.row(
        row(
            baseline,
            "empty operations/s, 4,000 in flight on shared connections",
            Load.of(0, 200, 20),
            RATE));
    table.row(
        row(
            baseline,
            "empty operations/s, 200 in flight on shared connections",
            Load.of(0, 200, 1),
            RATE));
    table.row(
        row(
            baseline,
            "4 KB operations/s, 200 in flight on shared connections",
            Load.of(4096, 200, 1),
            RATE));
    table.row(
        row(
            baseline,
            "empty operations/s, 200 clients with their own connections",
            new Load(0, 200, 1, true, 0),
            RATE));
    table.row(row(baseline, "a single call, ms", Load.of(0, 1, 1), "p50_ms"));
    return table
        + "\nMedians of version %s, with all processes on %d cores.\n"
            .formatted(baseline.path("version").asText(), baseline.path("processors").asInt());
  }

  private static Object[] row(JsonNode baseline, String title, Load load, String figure) {
    List<JsonNode> ofLoad =
        baseline
            .path("figures")
            .valueStream()
            .filter(each -> each.path("bytes").asInt() == load.bytes())
            .filter(each -> each.path("clients").asInt() == load.clients())
            .filter(each -> each.path("in_flight").asInt() == load.inFlight())
            .filter(each -> each.path("connections").asText().equals(load.own() ? "own" : "shared"))
            .filter(each -> each.path("reads_percent").asInt() == 0)
            .toList();
    return Stream.concat(Stream.of(title), SIDES.stream().map(side -> cell(ofLoad, side, figure)))
        .toArray();
  }

  /** Two digits, because the rounds of a run differ by more than a tenth. */
  private static String cell(List<JsonNode> ofLoad, String side, String figure) {
    return ofLoad.stream()
        .filter(each -> each.path("side").asText().equals(side))
        .map(each -> BigDecimal.valueOf(each.path(figure).path("median").asDouble()))
        .map(median -> median.round(new MathContext(2)).doubleValue())
        .map(value -> String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value))
        .findFirst()
        .orElse("-");
  }
}
