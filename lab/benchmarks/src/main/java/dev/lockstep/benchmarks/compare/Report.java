package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.lockstep.report.Axis;
import dev.lockstep.report.LinePlot;
import dev.lockstep.report.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The results for people: tables and plots. */
public final class Report {
  private static final String BEGIN = "<!-- written by 'lockstep compare --write' from here -->";
  private static final String END = "<!-- to here -->";
  private static final List<String> COLUMNS =
      List.of(
          "system",
          "replicas",
          "ops/s",
          "lowest to highest",
          "of the floor",
          "p50 ms",
          "p99 ms",
          "CPU us per op",
          "MB per replica");

  private static final List<String> VITAL_COLUMNS = List.of("Byzantine, 4 replicas", "measured");

  private final Results results;

  /** Of a run that is over. */
  public Report(Results results) {
    this.results = results;
  }

  /** A table for each load, aligned with spaces. */
  public String toText() {
    StringBuilder text = new StringBuilder("\n").append(machine()).append('\n');
    tables()
        .forEach((title, rows) -> {
          text.append('\n').append(title).append('\n');
          for (List<String> row : rows) {
            text.append("  ");
            for (int i = 0; i < row.size(); i++) {
              int column = i;
              int width = rows.stream().mapToInt(each -> each.get(column).length()).max().orElse(0);
              text.append(
                  String.format(i == 0 ? "%-" + width + "s" : "  %" + width + "s", row.get(i)));
            }
            text.append('\n');
          }
        });
    results
        .failures()
        .forEach((side, why) ->
            text.append("\nNot measured as planned: ")
                .append(side.name())
                .append(", ")
                .append(why));
    return text.append('\n').toString();
  }

  /** What the machine itself took meanwhile: no replicated service is faster. */
  private String machine() {
    Map<Integer, Spread> verifies = results.signatureSpeeds(SignatureSpeed::verifies);
    return String.format(
        Locale.ROOT,
        "This machine: %s, TLS round trip of 64 bytes %.0f us, fsync of 4 KB %.0f us, %,.0f P-256"
            + " verifications/s on one thread, CPU steal up to %.0f%% in a round.",
        Processor.ofThisMachine().describe(),
        results.machine(MachineSpeed::echoMicros).median(),
        results.machine(MachineSpeed::syncMicros).median(),
        verifies.get(1).median(),
        100 * results.machine(MachineSpeed::stolen).most());
  }

  /** By title, each with the names of its columns first: one for each load, then the vitals. */
  private Map<String, List<List<String>>> tables() {
    Map<String, List<List<String>>> tables = new LinkedHashMap<>();
    for (Results.Cell cell : results.cells()) {
      tables
          .computeIfAbsent(cell.load().describe(), any -> new ArrayList<>(List.of(COLUMNS)))
          .add(row(cell));
    }
    for (Vitals.Row vital : Vitals.of(results)) {
      tables
          .computeIfAbsent(Vitals.TITLE, any -> new ArrayList<>(List.of(VITAL_COLUMNS)))
          .add(List.of(vital.what(), vital.show()));
    }
    return tables;
  }

  private List<String> row(Results.Cell cell) {
    Spread throughput = results.spread(cell, Figure::throughput);
    boolean failed = results.spread(cell, Figure::failures).most() > 0;
    return List.of(
        cell.side().title() + (cell.side().synced() ? ", fsync" : ""),
        Integer.toString(cell.side().replicas()),
        number(throughput.median()) + (failed ? " (some calls failed)" : ""),
        number(throughput.least()) + " to " + number(throughput.most()),
        results
            .ofFloor(cell)
            .map(part -> String.format(Locale.ROOT, "%.1f %%", 100 * part.median()))
            .orElse("-"),
        decimal(results.spread(cell, Figure::p50Millis).median()),
        decimal(results.spread(cell, Figure::p99Millis).median()),
        decimal(results.spread(cell, Figure::cpuMicros).median()),
        number(results.spread(cell, Figure::residentMegabytes).median()));
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, value < 1 ? "%.3f" : "%.1f", value);
  }

  /**
   * Writes the figures into a folder of documents: the part of {@code performance.md} between two
   * marks (the file is made when there is none), the plots in {@code results/}, and {@code
   * performance-baseline.json}, which later runs are compared with. A README beside the folder gets
   * the main figures, if it has the marks too.
   */
  public void write(Path folder) throws IOException {
    Map<String, String> plots = plots();
    Path pictures = Files.createDirectories(folder.resolve("results"));
    for (Map.Entry<String, String> plot : plots.entrySet()) {
      Files.writeString(pictures.resolve(plot.getKey()), plot.getValue());
    }
    Path page = folder.resolve("performance.md");
    String text =
        Files.exists(page)
            ? Files.readString(page)
            : "# Performance\n\n" + BEGIN + "\n" + END + "\n";
    fill(page, text, toMarkdown(plots.keySet()));
    Map<String, Object> baseline = results.toMap();

    ObjectMapper json = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
    Files.writeString(
        folder.resolve("performance-baseline.json"), json.writeValueAsString(baseline) + "\n");
    Path readme = folder.toAbsolutePath().normalize().resolveSibling("README.md");
    if (Files.isRegularFile(readme) && Files.readString(readme).contains(BEGIN)) {
      fill(readme, Files.readString(readme), Headline.toMarkdown(json.valueToTree(baseline)));
    }
  }

  /** Writes a page with new figures between its two marks. */
  private static void fill(Path page, String text, String figures) throws IOException {
    int begin = text.indexOf(BEGIN);
    int end = text.indexOf(END);
    if (begin < 0 || end < begin) {
      throw new IOException(page + " lacks the line '" + BEGIN + "' with '" + END + "' below it");
    }
    Files.writeString(
        page,
        text.substring(0, begin + BEGIN.length()) + "\n\n" + figures + "\n" + text.substring(end));
  }

  private String toMarkdown(Set<String> plots) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "Replicas and clients share %d cores, on Java %s. Figures are medians (lowest-highest)"
                + " of %d rounds of %d s, after up to %d s of warm-up.%n%n",
            Runtime.getRuntime().availableProcessors(),
            System.getProperty("java.version"),
            results.plan().rounds(),
            results.plan().seconds(),
            results.plan().warmupSeconds()));
    text.append(machine()).append('\n').append(new PageTables(results).toMarkdown());
    text.append("\n### Plots\n\n");
    for (String plot : plots) {
      text.append("![")
          .append(plot.replace(".svg", ""))
          .append("](results/")
          .append(plot)
          .append(")\n");
    }
    results
        .failures()
        .forEach((side, why) ->
            text.append("\nNot measured as planned: ")
                .append(side.name())
                .append(", ")
                .append(why)
                .append('\n'));
    return text.toString();
  }

  /** SVG by file name; only those for which there are figures. */
  Map<String, String> plots() {
    Map<String, String> plots = new LinkedHashMap<>();
    Set<Integer> payloads = new LinkedHashSet<>();
    results.cells().forEach(cell -> payloads.add(cell.load().bytes()));
    for (int bytes : payloads) {
      plots.put("compare-latency-" + bytes + ".svg", latency(bytes));
    }
    if (results.cells().stream().anyMatch(cell -> cell.side().faults() > 1)) {
      plots.put("compare-faults.svg", faults());
    }
    if (results.cells().stream().anyMatch(cell -> cell.load().reads() > 0)) {
      plots.put("compare-reads.svg", reads());
    }
    plots.put("compare-signatures.svg", signatures());
    return plots;
  }

  private List<String> systems() {
    return results.cells().stream().map(cell -> cell.side().system()).distinct().toList();
  }

  private String latency(int bytes) {
    LinePlot plot =
        LinePlot.ofLatency(
            "Throughput against latency, " + bytes + " bytes (numbers: calls in flight)");
    Map<Side, List<LinePlot.Point>> lines = new LinkedHashMap<>();
    for (Results.Cell cell : results.cells()) {
      Load load = cell.load();
      double throughput = results.spread(cell, Figure::throughput).median();
      if (load.bytes() == bytes && !load.own() && load.reads() == 0 && throughput > 0) {
        lines
            .computeIfAbsent(cell.side(), any -> new ArrayList<>())
            .add(
                new LinePlot.Point(
                    throughput,
                    results.spread(cell, Figure::p50Millis).median(),
                    Integer.toString(load.calls())));
      }
    }
    lines.forEach((side, points) -> {
      if (side.faults() == 1 && !side.equals(Sides.lockstepLocal())) {
        points.sort((one, other) -> Integer.compare(calls(one), calls(other)));
        plot.add(side.name(), systems().indexOf(side.system()), side.synced(), points);
      }
    });
    return plot.toSvg();
  }

  private static int calls(LinePlot.Point point) {
    return Integer.parseInt(point.label());
  }

  /** The load that all numbers of faults have. */
  private String faults() {
    Results.Cell larger =
        results.cells().stream().filter(cell -> cell.side().faults() > 1).findFirst().orElseThrow();
    Load load = larger.load();
    LinePlot plot =
        new LinePlot(
            "Faults that are tolerated, " + load.describe(),
            new Axis("f", false),
            new Axis("operations per second", false));
    for (String system : systems()) {
      List<LinePlot.Point> points = new ArrayList<>();
      for (Results.Cell cell : results.cells()) {
        if (cell.side().system().equals(system)
            && cell.load().equals(load)
            && cell.side().synced() == larger.side().synced()) {
          points.add(
              new LinePlot.Point(
                  cell.side().faults(),
                  results.spread(cell, Figure::throughput).median(),
                  cell.side().replicas() + " replicas"));
        }
      }
      if (points.size() > 1) {
        plot.add(system, systems().indexOf(system), false, points);
      }
    }
    return plot.toSvg();
  }

  private String reads() {
    Results.Cell mixed =
        results.cells().stream().filter(cell -> cell.load().reads() > 0).findFirst().orElseThrow();
    Load like = mixed.load();
    LinePlot plot =
        new LinePlot(
            "Reads to writes, " + like.bytes() + " B, " + like.calls() + " calls in flight",
            new Axis("reads, percent of the operations", false),
            new Axis("operations per second", false));
    List<LinePlot.Point> points = new ArrayList<>();
    for (Results.Cell cell : results.cells()) {
      Load load = cell.load();
      if (cell.side().equals(mixed.side())
          && !load.own()
          && load.bytes() == like.bytes()
          && load.clients() == like.clients()
          && load.inFlight() == like.inFlight()) {
        points.add(
            new LinePlot.Point(
                load.reads(), results.spread(cell, Figure::throughput).median(), ""));
      }
    }
    plot.add(mixed.side().name(), 0, false, points);
    return plot.toSvg();
  }

  private String signatures() {
    LinePlot plot =
        new LinePlot(
            "Signatures of clients (P-256) by threads",
            new Axis("threads", false),
            new Axis("signatures per second", false));
    plot.add("made", 0, false, points(results.signatureSpeeds(SignatureSpeed::signs)));
    plot.add("checked", 1, false, points(results.signatureSpeeds(SignatureSpeed::verifies)));
    return plot.toSvg();
  }

  private static List<LinePlot.Point> points(Map<Integer, Spread> speeds) {
    List<LinePlot.Point> points = new ArrayList<>();
    speeds.forEach((threads, speed) -> points.add(new LinePlot.Point(threads, speed.median(), "")));
    return points;
  }
}
