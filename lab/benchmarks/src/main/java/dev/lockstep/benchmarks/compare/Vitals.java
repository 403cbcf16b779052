package dev.lockstep.benchmarks.compare;

import dev.lockstep.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Failover time, warm-up, memory and idle CPU use of a Byzantine group of four replicas. */
@NullMarked
final class Vitals {
  static final String TITLE = "Failover, warm-up and footprint";

  private static final Load CLIENTS = Load.of(0, 200, 1);

  /** One figure over all rounds. The description names the unit. */
  record Row(String what, Spread measured) {
    /** The median, then the lowest and highest round. */
    String show() {
      String format = measured.median() < 10 ? "%.1f (%.1f-%.1f)" : "%,.0f (%,.0f-%,.0f)";
      return String.format(
          Locale.ROOT, format, measured.median(), measured.least(), measured.most());
    }
  }

  private final Results results;
  private final List<Row> rows = new ArrayList<>();

  private Vitals(Results results) {
    this.results = results;
  }

  /** Only the figures that the run has measured. */
  static List<Row> of(Results results) {
    Side byzantine = Sides.lockstep(1, results.plan().isDurableFirst());
    Vitals vitals = new Vitals(results);
    vitals.add(
        "leader crash to next reply, ms", round -> results.vital(round, byzantine, Vital.FAILOVER));
    vitals.add(
        "the same without fsync, with a "
            + LockstepGroup.LOCAL_TIMEOUT_MILLIS
            + " ms request timeout",
        round -> results.vital(round, Sides.lockstepLocal(), Vital.FAILOVER));
    // The cold group runs the first of the loads with the most clients.
    if (results.cells().stream().allMatch(cell -> cell.load().clients() <= CLIENTS.clients())) {
      vitals.add(
          "throughput 10 s after the start, 200 clients, % of warm",
          round ->
              100
                  * results.vital(round, byzantine, Vital.YOUNG)
                  / results.figure(round, byzantine, CLIENTS, Figure::throughput));
    }
    vitals.add(
        "largest replica, 200 clients, resident MB",
        round -> results.figure(round, byzantine, CLIENTS, Figure::residentMegabytes));
    vitals.add(
        "idle replica, % of a core", round -> 100 * results.vital(round, byzantine, Vital.IDLE));
    return vitals.rows;
  }

  private void add(String what, IntToDoubleFunction ofRound) {
    List<Double> values =
        IntStream.range(0, results.plan().rounds())
            .mapToDouble(ofRound)
            .filter(Double::isFinite)
            .boxed()
            .toList();
    if (!values.isEmpty()) {
      rows.add(new Row(what, Spread.of(values)));
    }
  }
}
