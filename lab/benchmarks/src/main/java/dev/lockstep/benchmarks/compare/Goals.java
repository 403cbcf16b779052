package dev.lockstep.benchmarks.compare;

import dev.lockstep.report.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * What Lockstep is meant to reach, and how far a run came. Each ratio is of figures of one round;
 * goals for which the run has no figures are left out. Only the key "goals" of {@code compare
 * --json} shows them, for scripts that read it.
 */
final class Goals {
  private static final Side FLOOR = Sides.floor(1);
  private static final Load ONE = Load.of(0, 1, 1);
  private static final Load CLIENTS = Load.of(0, 200, 1);
  private static final Load MANY = Load.of(0, 200, 20);

  record Bound(double value, boolean upper) {
    static Bound least(double value) {
      return new Bound(value, false);
    }

    static Bound most(double value) {
      return new Bound(value, true);
    }
  }

  record Row(String what, Bound wanted, Spread measured) {
    boolean isMet() {
      return wanted.upper ? measured.median() <= wanted.value : measured.median() >= wanted.value;
    }

    Map<String, Object> toMap() {
      Map<String, Object> map = new LinkedHashMap<>();
      map.put("goal", what);
      map.put(wanted.upper ? "at_most" : "at_least", wanted.value);
      map.put("measured", measured.toMap());
      map.put("met", isMet());
      return map;
    }
  }

  private final Results results;
  private final boolean synced;
  private final Side byzantine;
  private final List<Row> rows = new ArrayList<>();

  private Goals(Results results) {
    this.results = results;
    synced = results.plan().isDurableFirst();
    byzantine = Sides.lockstep(1, synced);
  }

  static List<Row> of(Results results) {
    Goals goals = new Goals(results);
    goals.againstOthers();
    goals.againstItself();
    goals.absolute();
    return goals.rows;
  }

  private void againstOthers() {
    ofFloor(CLIENTS, 0.2);
    ratio(
        CLIENTS.describe() + " / best other system",
        Bound.least(synced ? 1.1 : 2.5),
        throughput(byzantine, CLIENTS),
        round -> peers(round, CLIENTS, Figure::throughput).max().orElse(Double.NaN));
    ofFloor(new Load(0, 200, 1, true, 0), 0.6);
    ratio(
        MANY.describe() + " / Aeron",
        Bound.least(0.8),
        throughput(byzantine, MANY),
        throughput(Sides.peer("aeron", synced), MANY));
    ofFloor(Load.of(1024, 200, 20), 0.5);
    ofFloor(Load.of(4096, 200, 20), 0.5);
    ratio("one client, p50 ms / floor", Bound.most(2.5), latency(byzantine), latency(FLOOR));
    ratio(
        "crash mode, one client, p50 ms / best other system",
        Bound.most(1),
        latency(Sides.lockstepCrash(1, synced)),
        round -> peers(round, ONE, Figure::p50Millis).min().orElse(Double.NaN));
    ratio(
        "signed requests / one signature and four checks for each",
        Bound.least(2.0 / 3),
        throughput(Sides.lockstepSigned(synced), MANY),
        round -> results.signedOneByOne(round, byzantine.replicas()));
  }

  private void againstItself() {
    IntToDoubleFunction many = throughput(byzantine, MANY);
    IntToDoubleFunction few = throughput(byzantine, Load.of(0, 200, 5));
    IntToDoubleFunction most = throughput(byzantine, Load.of(0, 200, 500));
    IntToDoubleFunction peak =
        round ->
            Math.max(
                many.applyAsDouble(round),
                Math.max(few.applyAsDouble(round), most.applyAsDouble(round)));
    ratio("1,000 in flight / peak", Bound.least(0.9), few, peak);
    ratio("100,000 in flight / peak", Bound.least(0.9), most, peak);
    ratio(
        "durable / in memory",
        Bound.least(0.7),
        throughput(Sides.lockstep(1, true), MANY),
        throughput(Sides.lockstep(1, false), MANY));
    ratio("7 replicas / 4", Bound.least(0.55), throughput(Sides.lockstep(2, synced), MANY), many);
    ratio("10 replicas / 4", Bound.least(0.35), throughput(Sides.lockstep(3, synced), MANY), many);
    // The young group has the first load of those with most clients.
    if (results.cells().stream().allMatch(cell -> cell.load().clients() <= CLIENTS.clients())) {
      ratio(
          "started ten seconds ago / warm, 200 clients",
          Bound.least(0.5),
          round -> results.vital(round, byzantine, Vital.YOUNG),
          throughput(byzantine, CLIENTS));
    }
  }

  private void absolute() {
    value(
        "leader's crash to the next answer",
        Bound.most(synced ? 250 : 1000),
        round -> results.vital(round, byzantine, Vital.FAILOVER));
    value(
        "the same, request timeout " + LockstepGroup.LOCAL_TIMEOUT_MILLIS + " ms",
        Bound.most(300),
        round -> results.vital(round, Sides.lockstepLocal(), Vital.FAILOVER));
    value(
        "memory of the largest replica, 200 clients",
        Bound.most(256),
        round -> results.figure(round, byzantine, CLIENTS, Figure::residentMegabytes));
    value(
        "an idle replica, of a processor",
        Bound.most(1),
        round -> 100 * results.vital(round, byzantine, Vital.IDLE));
  }

  private void ofFloor(Load load, double least) {
    ratio(
        load.describe() + " / floor",
        Bound.least(least),
        throughput(byzantine, load),
        throughput(FLOOR, load));
  }

  private IntToDoubleFunction throughput(Side side, Load load) {
    return round -> results.figure(round, side, load, Figure::throughput);
  }

  private IntToDoubleFunction latency(Side side) {
    return round -> results.figure(round, side, ONE, Figure::p50Millis);
  }

  private DoubleStream peers(int round, Load load, ToDoubleFunction<Figure> of) {
    return results.cells().stream()
        .map(Results.Cell::side)
        .filter(Sides::isPeer)
        .distinct()
        .mapToDouble(side -> results.figure(round, side, load, of))
        .filter(value -> value > 0);
  }

  private void ratio(
      String what, Bound wanted, IntToDoubleFunction own, IntToDoubleFunction against) {
    List<Double> ratios = rounds(round -> own.applyAsDouble(round) / against.applyAsDouble(round));
    if (!ratios.isEmpty()) {
      rows.add(new Row(what, wanted, Spread.of(ratios)));
    }
  }

  private void value(String what, Bound wanted, IntToDoubleFunction own) {
    List<Double> values = rounds(own);
    if (!values.isEmpty()) {
      rows.add(new Row(what, wanted, Spread.of(values)));
    }
  }

  private List<Double> rounds(IntToDoubleFunction of) {
    return IntStream.range(0, results.plan().rounds())
        .mapToDouble(of)
        .filter(Double::isFinite)
        .boxed()
        .toList();
  }
}
