package dev.lockstep.cli.lab;

import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import dev.lockstep.report.Axis;
import dev.lockstep.report.BarChart;
import dev.lockstep.report.LinePlot;
import dev.lockstep.simulator.lab.LabResult;
import dev.lockstep.simulator.lab.Latencies;
import dev.lockstep.simulator.plan.Geography;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The output of {@code lockstep lab}: text, JSON and SVG. */
@NullMarked
record LabReport(View view, Geography geography, LabResult result) {
  void print(PrintWriter out) {
    out.println(title());
    int width =
        Math.max(7, geography.matrix().sites().stream().mapToInt(String::length).max().orElse(0));
    kinds()
        .forEach((kind, latencies) -> {
          out.printf("%n%-" + width + "s  %9s  %9s  %7s%n", kind, "median ms", "p90 ms", "calls");
          for (int client = 0; client < latencies.size(); client++) {
            Latencies each = latencies.get(client);
            out.printf(
                Locale.ROOT,
                "%-" + width + "s  %9.1f  %9.1f  %7d%n",
                clientSites().get(client),
                each.median(),
                each.p90(),
                each.calls());
          }
        });
    out.printf(
        "%nreplica  %-" + width + "s  %6s  %15s  %11s%n",
        "site",
        "weight",
        "sent bytes/call",
        "CPU us/call");
    for (View.Member member : view.members()) {
      LabResult.Cost cost = result.replicas().get(member.replica());
      out.printf(
          Locale.ROOT,
          "%-7d  %-" + width + "s  %6d  %15.0f  %11.0f%n",
          member.replica(),
          siteOf(member.replica()),
          member.weight(),
          cost.sentBytes(),
          cost.cpuMicros());
    }
    out.printf(
        "%nFailed calls: %d. Reads that were ordered: %d. Leader changes, summed over replicas: %d.%n",
        result.failed(), result.orderedReads(), result.count(Event.INSTALLED_REGENCY));
    View last = result.lastView();
    if (last.id() > 0) {
      out.printf(
          "Tuning changes: %d. Then the leader was in %s, and the heavy replicas in %s.%n",
          last.id(),
          siteOf(last.leaderOrder().get(0)),
          Weights.heavy(last).stream().map(this::siteOf).toList());
    }
    out.flush();
  }

  Map<String, Object> toMap() {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("mode", view.byzantine() ? "byzantine" : "crash");
    all.put("faults", view.faults());
    all.put("leader", view.leader(0));
    kinds()
        .forEach((kind, latencies) ->
            all.put(
                kind,
                IntStream.range(0, latencies.size())
                    .mapToObj(client -> toMap(client, latencies.get(client)))
                    .toList()));
    all.put("replicas", view.members().stream().map(this::toMap).toList());
    all.put("failed", result.failed());
    all.put("ordered_reads", result.orderedReads());
    all.put("tuning_changes", result.lastView().id());
    all.put(
        "mean_write_ms_per_5_s",
        result.timeline().stream().map(each -> Math.round(each.mean())).toList());
    Map<String, Long> events = new TreeMap<>();
    result
        .events()
        .forEach((event, count) -> events.put(event.name().toLowerCase(Locale.ROOT), count));
    all.put("events", events);
    return all;
  }

  private Map<String, Object> toMap(int client, Latencies latencies) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("site", clientSites().get(client));
    row.put("calls", latencies.calls());
    row.put("median_ms", latencies.median());
    row.put("p90_ms", latencies.p90());
    row.put("mean_ms", Math.round(latencies.mean() * 1e3) / 1e3);
    return row;
  }

  private Map<String, Object> toMap(View.Member member) {
    LabResult.Cost cost = result.replicas().get(member.replica());
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", member.replica());
    row.put("site", siteOf(member.replica()));
    row.put("weight", member.weight());
    row.put("sent_bytes_per_call", Math.round(cost.sentBytes()));
    row.put("cpu_us_per_call", Math.round(cost.cpuMicros()));
    return row;
  }

  String toSvg() {
    BarChart chart = new BarChart(title(), "latency, ms", clientSites());
    kinds()
        .forEach((kind, latencies) -> {
          chart.add(kind + ", median", latencies.stream().map(Latencies::median).toList());
          chart.add(kind + ", p90", latencies.stream().map(Latencies::p90).toList());
        });
    return chart.toSvg();
  }

  String timelineToSvg() {
    LinePlot plot =
        new LinePlot(
            title() + " at first",
            new Axis("seconds", false),
            new Axis("latency of writes, ms", false));
    List<Latencies> periods = result.timeline();
    plot.add(
        "mean",
        0,
        false,
        IntStream.range(0, periods.size())
            .filter(period -> periods.get(period).calls() > 0)
            .mapToObj(period ->
                new LinePlot.Point(
                    (period + 0.5) * LabResult.PERIOD_SECONDS, periods.get(period).mean(), ""))
            .toList());
    return plot.toSvg();
  }

  /** Writes and reads, as far as there were any. */
  private Map<String, List<Latencies>> kinds() {
    Map<String, List<Latencies>> kinds = new LinkedHashMap<>();
    kinds.put("writes", result.writes());
    kinds.put("reads", result.reads());
    kinds.values().removeIf(latencies -> latencies.stream().allMatch(each -> each.calls() == 0));
    return kinds;
  }

  private String title() {
    return "%d replicas, %s, f = %d, leader in %s"
        .formatted(
            view.size(),
            view.byzantine() ? "Byzantine" : "crash-only",
            view.faults(),
            siteOf(view.leader(0)));
  }

  private List<String> clientSites() {
    return geography.clientSites().stream().map(geography.matrix().sites()::get).toList();
  }

  private String siteOf(int replica) {
    List<Integer> sites = geography.replicaSites();
    return geography.matrix().sites().get(sites.get(replica % sites.size()));
  }
}
