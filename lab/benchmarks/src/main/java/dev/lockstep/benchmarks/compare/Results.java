package dev.lockstep.benchmarks.compare;

import dev.lockstep.replica.BuildInfo;
import dev.lockstep.report.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** What the sides came to, load by load and round by round. */
public final class Results {
  private final Plan plan;
  private final Map<Cell, Map<Integer, Figure>> cells = new LinkedHashMap<>();
  private final Map<Side, String> failures = new LinkedHashMap<>();
  private final List<MachineSpeed> machines = new ArrayList<>();
  private final Map<Integer, List<SignatureSpeed>> signatures = new TreeMap<>();

  private final Map<Side, Map<Vital, Map<Integer, Double>>> vitals = new LinkedHashMap<>();

  /** One load on one side. */
  record Cell(Side side, Load load) {}

  Results(Plan plan) {
    this.plan = plan;
  }

  void add(int round, Side side, Load load, Figure figure) {
    cells.computeIfAbsent(new Cell(side, load), any -> new TreeMap<>()).put(round, figure);
  }

  void add(int round, Side side, Vital vital, double value) {
    vitals
        .computeIfAbsent(side, any -> new TreeMap<>())
        .computeIfAbsent(vital, any -> new TreeMap<>())
        .put(round, value);
  }

  /** Not a number if it was not measured in that round; so with the next two. */
  double vital(int round, Side side, Vital vital) {
    return vitals
        .getOrDefault(side, Map.of())
        .getOrDefault(vital, Map.of())
        .getOrDefault(round, Double.NaN);
  }

  double figure(int round, Side side, Load load, ToDoubleFunction<Figure> of) {
    Figure figure = cells.getOrDefault(new Cell(side, load), Map.of()).get(round);
    return figure == null ? Double.NaN : of.applyAsDouble(figure);
  }

  /** Requests a second if all processors did nothing but sign each once and check it so often. */
  double signedOneByOne(int round, int checks) {
    List<SignatureSpeed> alone = signatures.getOrDefault(1, List.of());
    return round >= alone.size()
        ? Double.NaN
        : Runtime.getRuntime().availableProcessors()
            / (1 / alone.get(round).signs() + checks / alone.get(round).verifies());
  }

  void fail(Side side, String why) {
    failures.merge(side, why, (one, other) -> one + "; " + other);
  }

  void addMachine(MachineSpeed machine, List<SignatureSpeed> speeds) {
    machines.add(machine);
    for (SignatureSpeed speed : speeds) {
      signatures.computeIfAbsent(speed.threads(), any -> new ArrayList<>()).add(speed);
    }
  }

  /** Sides that could not be measured, or not in each round, and why. */
  public Map<Side, String> failures() {
    return failures;
  }

  Plan plan() {
    return plan;
  }

  List<Cell> cells() {
    return List.copyOf(cells.keySet());
  }

  Spread spread(Cell cell, ToDoubleFunction<Figure> of) {
    return Spread.of(cells.get(cell).values().stream().map(of::applyAsDouble).toList());
  }

  /**
   * Throughput as part of the bare pattern's at the same load in the same round; nothing where that
   * was not measured.
   */
  Optional<Spread> ofFloor(Cell cell) {
    Map<Integer, Figure> floor =
        cells.entrySet().stream()
            .filter(each ->
                each.getKey().side.equals(Sides.floor(cell.side.faults()))
                    && each.getKey().load.equals(cell.load))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(Map.of());
    List<Double> parts = new ArrayList<>();
    cells
        .get(cell)
        .forEach((round, figure) -> {
          if (floor.containsKey(round) && floor.get(round).throughput() > 0) {
            parts.add(figure.throughput() / floor.get(round).throughput());
          }
        });
    return parts.isEmpty() ? Optional.empty() : Optional.of(Spread.of(parts));
  }

  Spread machine(ToDoubleFunction<MachineSpeed> of) {
    return Spread.of(machines.stream().map(of::applyAsDouble).toList());
  }

  /** By the number of threads. */
  Map<Integer, Spread> signatureSpeeds(ToDoubleFunction<SignatureSpeed> of) {
    Map<Integer, Spread> speeds = new TreeMap<>();
    signatures.forEach((threads, each) ->
        speeds.put(threads, Spread.of(each.stream().map(of::applyAsDouble).toList())));
    return speeds;
  }

  /** All figures with their names, for scripts, and to compare later runs with. */
  public Map<String, Object> toMap() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("version", BuildInfo.description());
    map.put("processors", Runtime.getRuntime().availableProcessors());
    map.put("java", System.getProperty("java.version"));
    map.put("rounds", plan.rounds());
    map.put("warmup_seconds", plan.warmupSeconds());
    map.put("seconds", plan.seconds());
    Processor cpu = Processor.ofThisMachine();
    map.put("cpu", cpu.model());
    cpu.hasSha().ifPresent(has -> map.put("sha_instructions", has));
    map.put("tls_echo_us", machine(MachineSpeed::echoMicros).toMap());
    map.put("forced_write_us", machine(MachineSpeed::syncMicros).toMap());
    map.put("taken_by_host", machine(MachineSpeed::stolen).toMap());
    List<Object> figures = new ArrayList<>();
    for (Cell cell : cells.keySet()) {
      figures.add(toMap(cell));
    }
    map.put("figures", figures);

    Map<String, String> why = new LinkedHashMap<>();
    failures.forEach((side, reason) -> why.put(side.name(), reason));
    map.put("failures", why);
    List<Object> speeds = new ArrayList<>();
    signatureSpeeds(SignatureSpeed::signs)
        .forEach((threads, signs) -> {
          Map<String, Object> speed = new LinkedHashMap<>();
          speed.put("threads", threads);
          speed.put("signs", signs.toMap());
          speed.put("verifies", signatureSpeeds(SignatureSpeed::verifies).get(threads).toMap());
          speeds.add(speed);
        });
    map.put("p256_signatures", speeds);
    return map;
  }

  private Map<String, Object> toMap(Cell cell) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("side", cell.side.name());
    map.put("replicas", cell.side.replicas());
    map.put("authenticated", cell.side.authenticates());
    map.put("persisted", cell.side.persists());
    map.put("bytes", cell.load.bytes());
    map.put("clients", cell.load.clients());
    map.put("in_flight", cell.load.inFlight());
    map.put("connections", cell.load.own() ? "own" : "shared");
    map.put("reads_percent", cell.load.reads());
    map.put("throughput", spread(cell, Figure::throughput).toMap());
    ofFloor(cell).ifPresent(part -> map.put("of_floor", part.toMap()));
    map.put("p50_ms", spread(cell, Figure::p50Millis).toMap());
    map.put("p99_ms", spread(cell, Figure::p99Millis).toMap());
    map.put("cpu_us", spread(cell, Figure::cpuMicros).toMap());
    map.put("resident_mb", spread(cell, Figure::residentMegabytes).toMap());
    map.put("failed_calls", spread(cell, Figure::failures).toMap());
    return map;
  }
}
