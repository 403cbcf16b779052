package dev.lockstep.benchmarks.compare;

import dev.lockstep.report.MarkdownTable;
import dev.lockstep.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** The tables of performance.md: systems side by side, then what only Lockstep was measured in. */
@NullMarked
final class PageTables {
  private final Results results;

  /** The cells that are shown side by side: f = 1, and a load that another system ran too. */
  private final List<Results.Cell> compared;

  PageTables(Results results) {
    this.results = results;
    List<Results.Cell> standard =
        results.cells().stream().filter(cell -> isStandard(cell.side())).toList();
    this.compared = standard.stream().filter(cell -> hasRival(cell, standard)).toList();
  }

  private static boolean isStandard(Side side) {
    return side.faults() == 1
        && !side.equals(Sides.lockstepLocal())
        && !side.equals(Sides.lockstepSigned(side.synced()));
  }

  private static boolean hasRival(Results.Cell cell, List<Results.Cell> cells) {
    return cells.stream()
        .anyMatch(other ->
            other.load().equals(cell.load())
                && other.side().synced() == cell.side().synced()
                && !other.side().equals(cell.side()));
  }

  /** Markdown sections. A table without rows is left out. */
  String toMarkdown() {
    StringBuilder text = new StringBuilder();
    if (!compared.isEmpty()) {
      section(text, "Throughput (ops/s)", sideBySide(this::throughput));
      section(text, "Latency (p50/p99, ms)", sideBySide(this::latency));
      section(text, "CPU time per operation (us, all processes)", sideBySide(this::cpu));
    }
    // The bare pattern's figures serve 'compare --against', which reads them from the baseline.
    List<Results.Cell> others =
        results.cells().stream()
            .filter(cell ->
                !compared.contains(cell) && !cell.side().equals(Sides.floor(cell.side().faults())))
            .toList();
    if (!others.isEmpty()) {
      section(text, "Other configurations", list(others));
    }
    List<Vitals.Row> vitals = Vitals.of(results);
    if (!vitals.isEmpty()) {
      MarkdownTable table = new MarkdownTable("Byzantine, 4 replicas", "measured");
      vitals.forEach(row -> table.row(row.what(), row.show()));
      section(text, Vitals.TITLE, table);
    }
    return text.toString();
  }

  private static void section(StringBuilder text, String title, MarkdownTable table) {
    text.append("\n### ").append(title).append("\n\n").append(table);
  }

  private MarkdownTable sideBySide(Function<Results.Cell, String> value) {
    List<Side> sides = compared.stream().map(Results.Cell::side).distinct().toList();
    List<String> headings = new ArrayList<>(List.of("load"));
    sides.forEach(side -> headings.add(title(side)));
    MarkdownTable table = new MarkdownTable(headings.toArray(String[]::new));
    for (Load load : compared.stream().map(Results.Cell::load).distinct().toList()) {
      List<String> row = new ArrayList<>(List.of(load.describe()));
      for (Side side : sides) {
        Results.Cell cell = new Results.Cell(side, load);
        row.add(compared.contains(cell) ? value.apply(cell) : "-");
      }
      table.row(row.toArray());
    }
    return table;
  }

  private MarkdownTable list(List<Results.Cell> cells) {
    MarkdownTable table = new MarkdownTable("system", "replicas", "load", "ops/s", "p50/p99, ms");
    for (Results.Cell cell : cells) {
      Side side = cell.side();
      table.row(
          title(side), side.replicas(), cell.load().describe(), throughput(cell), latency(cell));
    }
    return table;
  }

  private static String title(Side side) {
    return side.title() + (side.synced() ? ", fsync" : "");
  }

  private String throughput(Results.Cell cell) {
    Spread spread = results.spread(cell, Figure::throughput);
    boolean failed = results.spread(cell, Figure::failures).most() > 0;
    return String.format(
            Locale.ROOT, "%,.0f (%,.0f-%,.0f)", spread.median(), spread.least(), spread.most())
        + (failed ? ", some calls failed" : "");
  }

  private String latency(Results.Cell cell) {
    return median(cell, Figure::p50Millis) + "/" + median(cell, Figure::p99Millis);
  }

  private String cpu(Results.Cell cell) {
    return median(cell, Figure::cpuMicros);
  }

  private String median(Results.Cell cell, ToDoubleFunction<Figure> of) {
    double value = results.spread(cell, of).median();
    return String.format(Locale.ROOT, value < 1 ? "%.2f" : "%.1f", value);
  }
}
