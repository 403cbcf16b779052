package dev.lockstep.cli.lab;

import dev.lockstep.benchmarks.BenchOptions;
import dev.lockstep.benchmarks.BenchResult;
import dev.lockstep.benchmarks.Benchmark;
import dev.lockstep.benchmarks.HistoryRun;
import dev.lockstep.benchmarks.Overload;
import dev.lockstep.benchmarks.Suite;
import dev.lockstep.benchmarks.SuiteReport;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.growth.Scenario;
import dev.lockstep.cli.lab.growth.Growth;
import dev.lockstep.cli.lab.growth.GrowthTable;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Durability;
import dev.lockstep.crypto.Terminals;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep bench} command. */
@Command(
    name = "bench",
    description = {
      "Measure a cluster on this machine: throughput, latency, CPU time, memory.",
      "Starts the replicas in a temporary directory, on the loopback interface only, loads them,"
          + " and removes them. docs/operate/benchmarks.md says what each figure means."
    },
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class BenchCommand implements Callable<Integer> {
  private static final int FAILED = 1;

  enum Mode {
    BFT,
    CFT
  }

  @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas.")
  private int replicas = 4;

  @Option(
      names = "--faults",
      paramLabel = "F",
      description = "Number of tolerated faults; default: as many as possible.")
  private Integer faults;

  @Option(names = "--mode", paramLabel = "bft|cft", description = "Byzantine or crash mode.")
  private Mode mode = Mode.BFT;

  @Option(
      names = "--request-bytes",
      paramLabel = "BYTES",
      converter = Quantities.Bytes.class,
      description = "Size of an operation.")
  private int request;

  @Option(
      names = "--reply-bytes",
      paramLabel = "BYTES",
      converter = Quantities.Bytes.class,
      description = "Size of a result.")
  private int reply;

  @Option(names = "--clients", paramLabel = "N", description = "Number of clients.")
  private int clients = 200;

  @Option(
      names = "--connections",
      paramLabel = "shared|own",
      description =
          "One connection to each replica for all clients, or connections and an identity for"
              + " each client.")
  private BenchOptions.Connections connections = BenchOptions.Connections.SHARED;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "Calls that each client keeps in flight.")
  private int inFlight = 1;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Open-loop load: start N operations per second. Latency counts from each"
              + " operation's scheduled start.")
  private Integer rate;

  @Option(names = "--unordered", description = "Send unordered reads only.")
  private boolean unordered;

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description =
          "Make this share of the operations, chosen at random, unordered reads; default: 0.")
  private Integer reads;

  @Option(names = "--sign", description = "Clients sign their requests.")
  private boolean sign;

  @Option(names = "--no-tls", description = "Leave connections unprotected.")
  private boolean noTls;

  @Option(
      names = "--durability",
      paramLabel = "memory|durable|async",
      description = "When replicas sync what they write.")
  private Durability durability = Durability.MEMORY;

  @Option(
      names = "--processes",
      paramLabel = "N",
      description =
          "1 runs everything in one process with nothing on disk; default: a process"
              + " for each replica.")
  private Integer processes;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      converter = Quantities.Seconds.class,
      description =
          "Longest warm-up in seconds; measuring starts earlier when JIT compilation"
              + " has settled; default: 120, and 3 in a suite.")
  private Integer warmup;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Quantities.Seconds.class,
      description = "Seconds that are measured; default: 20, and 5 in a suite.")
  private Integer seconds;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description =
          "Instead of measuring, record reads and writes of a key-value store in FILE, one JSON"
              + " object per line, and check that they are linearizable.")
  private Path history;

  @Option(
      names = "--suite",
      paramLabel = "DIR",
      description =
          "Run many loads on Byzantine and crash clusters, and write results.md, results.json and"
              + " latency.svg in DIR; of the other options only --faults, --durability, --processes,"
              + " --warm-up, --seconds and --json count.")
  private Path suite;

  @Option(
      names = "--overload",
      paramLabel = "DIR",
      description =
          "Offer up to ten times the capacity, from Java and through the HTTP and etcd gateways, and"
              + " write overload.md and overload.svg in DIR; of the other options only --replicas,"
              + " --warm-up (12), --seconds (4) and --json count.")
  private Path overload;

  @Option(
      names = "--growth",
      paramLabel = "DIR",
      description =
          "Measure each feature at two sizes, in a fresh and in an aged group, and write growth.md in"
              + " DIR; of the other options only --only, --percent and --json count.")
  private Path growth;

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "With --growth: only these scenarios, such as kv,typed.")
  private List<String> only = List.of();

  @Option(
      names = "--percent",
      paramLabel = "N",
      description = "With --growth: the sizes, from 1 to 10000 percent of the usual ones.")
  private int percent = 100;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  BenchCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    BenchOptions options = options();
    if (growth != null) {
      return runGrowth();
    } else if (!only.isEmpty()
        || spec.commandLine().getParseResult().hasMatchedOption("--percent")) {
      throw bad("--only and --percent need --growth");
    }
    if (overload != null) {
      return runOverload();
    }
    if (suite != null) {
      return runSuite(options);
    }
    if (history != null) {
      return record(options);
    }
    BenchResult result = Benchmark.run(options, this::show);
    clearProgress();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Json.print(out, result.toMap());
    } else {
      out.print(result.toText());
    }
    out.flush();
    return result.operations() > 0 && result.failures().isEmpty() ? 0 : FAILED;
  }

  private int runSuite(BenchOptions options) throws IOException {
    Files.createDirectories(suite);
    List<BenchResult> results =
        Suite.run(
            options.group().faults(),
            durability,
            options.group().oneProcess(),
            warmup == null ? 3 : warmup,
            seconds == null ? 5 : seconds,
            (which, now) -> show(which + ", " + describe(now)));
    clearProgress();
    List<Map<String, Object>> rows = results.stream().map(BenchResult::toMap).toList();
    String table = SuiteReport.table(results);
    Files.writeString(suite.resolve("results.md"), table);
    try (PrintWriter file =
        new PrintWriter(Files.newBufferedWriter(suite.resolve("results.json")))) {
      Json.print(file, Map.of("runs", rows));
    }
    Files.writeString(suite.resolve("latency.svg"), SuiteReport.plot(results));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Json.print(out, Map.of("runs", rows));
    } else {
      out.print(table);
    }
    out.flush();
    return results.stream().allMatch(result -> result.operations() > 0) ? 0 : FAILED;
  }

  private int runGrowth() throws IOException, InterruptedException {
    List<Scenario> all = Growth.scenarios();
    List<String> names = all.stream().map(Scenario::name).toList();
    if (!names.containsAll(only)) {
      throw new ParameterException(spec.commandLine(), "--only takes " + String.join(", ", names));
    } else if (percent < 1 || percent > 10_000) {
      throw new ParameterException(spec.commandLine(), "--percent must be from 1 to 10000");
    } else if (Files.isRegularFile(growth)) {
      throw bad("--growth needs a folder, but " + growth + " is a file");
    }
    Files.createDirectories(growth);
    Map<String, GrowthTable> tables = new LinkedHashMap<>();
    PrintWriter out = spec.commandLine().getOut();
    for (Scenario scenario : all) {
      if (only.isEmpty() || only.contains(scenario.name())) {
        GrowthTable table = Growth.run(scenario, percent, this::showStage);
        clearProgress();
        tables.put(table.title(), table);
        Files.write(
            growth.resolve("growth.md"), tables.values().stream().map(String::valueOf).toList());
        out.print(json ? "" : table + "\n");
        out.flush();
      }
    }
    if (json) {
      Map<String, Object> rows = new LinkedHashMap<>();
      tables.forEach((title, table) -> rows.put(title, table.rows()));
      Json.print(out, rows);
    }
    return 0;
  }

  private int runOverload() throws IOException, InterruptedException {
    Files.createDirectories(overload);
    List<Overload.Curve> curves =
        new OverloadRun(
                replicas,
                warmup == null ? 12 : warmup,
                seconds == null ? 4 : seconds,
                BenchCommand::show)
            .run();
    clearProgress();
    String tables = Overload.tables(curves);
    Files.writeString(overload.resolve("overload.md"), tables);
    Files.writeString(overload.resolve("overload.svg"), Overload.plot(curves));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Json.print(out, Map.of("curves", curves));
    } else {
      out.print(tables);
    }
    out.flush();
    return curves.stream().anyMatch(curve -> Double.isNaN(curve.remaining())) ? FAILED : 0;
  }

  private int record(BenchOptions options) throws IOException {
    if (request != 0 || reply != 0 || inFlight != 1 || rate != null || unordered || reads != null) {
      throw bad(
          "--history has its own operations, one at a time for each client; leave out --request-bytes,"
              + " --reply-bytes, --in-flight, --rate, --reads and --unordered");
    }
    HistoryRun run = HistoryRun.record(options, history, this::show);
    clearProgress();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Json.print(out, run.toMap());
    } else {
      out.print(run.toText());
    }
    out.flush();
    return run.violation().isEmpty() ? 0 : FAILED;
  }

  private BenchOptions options() {
    View.Mode of = mode == Mode.BFT ? View.Mode.BYZANTINE : View.Mode.CRASH;
    if (processes != null && processes != 1 && processes != replicas + 1) {
      throw bad(
          "--processes is "
              + processes
              + " but must be 1, or "
              + (replicas + 1)
              + " (one for each replica and this one), which is the default");
    }
    if (rate != null && rate < 1) {
      throw bad("--rate is " + rate + " but must be at least 1");
    }
    if (unordered && reads != null) {
      throw bad("--unordered is the same as --reads 100; give only one of the two");
    }
    int readPercent = unordered ? 100 : reads == null ? 0 : reads;
    try {
      return new BenchOptions(
          new BenchOptions.Group(
              replicas,
              faults == null ? ClusterConfig.mostFaults(of, replicas) : faults,
              of,
              sign,
              !noTls,
              durability,
              processes != null && processes == 1),
          new BenchOptions.Load(
              request, reply, clients, connections, inFlight, rate == null ? 0 : rate, readPercent),
          warmup == null ? 120 : warmup,
          seconds == null ? 20 : seconds);
    } catch (IllegalArgumentException e) {
      throw bad(e.getMessage());
    }
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }

  /** On one line that is overwritten, if somebody is looking; where it does not spoil the JSON. */
  private void show(Benchmark.Progress now) {
    show(describe(now));
  }

  private static void show(String line) {
    PrintStream err = errors();
    if (Terminals.isAttached()) {
      err.printf("\r\u001b[K%s", line);
      err.flush();
    }
  }

  /** Without a terminal, it shows only the beginning of each stage. */
  private void showStage(String line) {
    show(line);
    if (!Terminals.isAttached() && line.endsWith(Growth.PREPARING)) {
      spec.commandLine().getErr().println(line);
      spec.commandLine().getErr().flush();
    }
  }

  private static String describe(Benchmark.Progress now) {
    return String.format(
        "%s %d of %s%d s: %,.0f operations/s, p50 %.2f ms, p99 %.2f ms",
        now.warmup() ? "warming up," : "measuring,",
        now.second(),
        now.warmup() ? "at most " : "",
        now.of(),
        now.throughput(),
        now.p50Millis(),
        now.p99Millis());
  }

  private static void clearProgress() {
    if (Terminals.isAttached()) {
      errors().print("\r\u001b[K");
      errors().flush();
    }
  }

  private static PrintStream errors() {
    return System.err;
  }
}
