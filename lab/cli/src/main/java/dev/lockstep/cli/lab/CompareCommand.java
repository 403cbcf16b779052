package dev.lockstep.cli.lab;

import dev.lockstep.benchmarks.compare.Baseline;
import dev.lockstep.benchmarks.compare.Comparison;
import dev.lockstep.benchmarks.compare.Plan;
import dev.lockstep.benchmarks.compare.Report;
import dev.lockstep.benchmarks.compare.Results;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep compare} command. */
@Command(
    name = "compare",
    description = {
      "Measure Lockstep beside other systems and beside the bare message pattern, on this machine.",
      "The systems run interleaved: in each round, one after the other is"
          + " started, warmed up, measured and stopped. Prints medians."
          + " docs/performance.md says what the figures mean."
    },
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class CompareCommand implements Callable<Integer> {
  private static final int MOST_CALLS = 100_000;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description =
          "Systems to compare with: floor (the bare message pattern), aeron, jraft,"
              + " ratis, or none. All but floor are fetched by Maven when they are first"
              + " needed.")
  private Set<String> peers = new LinkedHashSet<>(Plan.PEERS);

  @Option(
      names = "--payload",
      split = ",",
      paramLabel = "BYTES",
      converter = Quantities.Bytes.class,
      description = "Sizes of operations; results are as long.")
  private Set<Integer> payloads = new LinkedHashSet<>(List.of(0));

  @Option(names = "--clients", split = ",", paramLabel = "N", description = "Numbers of clients.")
  private Set<Integer> clients = new LinkedHashSet<>(List.of(1, 200));

  @Option(
      names = "--in-flight",
      split = ",",
      paramLabel = "N",
      description = "Calls that each client keeps in flight. All combinations are run.")
  private Set<Integer> inFlight = new LinkedHashSet<>(List.of(1, 20));

  @Option(
      names = "--fsync",
      paramLabel = "no|yes|both",
      description =
          "Whether to fsync before acknowledging. With --against, the default is that of FILE.")
  private Plan.Fsync fsync = Plan.Fsync.YES;

  @Option(
      names = "--full",
      description =
          "Also Lockstep with signed requests, with reads among the writes, with the other --fsync, with many more"
              + " calls in flight, with a short timeout, and with f = 2 and 3.")
  private boolean full;

  @Option(names = "--rounds", paramLabel = "N", description = "How often each side is measured.")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Quantities.Seconds.class,
      description = "How long each load is measured.")
  private int seconds = 2;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      converter = Quantities.Seconds.class,
      description =
          "Longest warm-up of a system, which ends when JIT compilation has settled;"
              + " half as long again for each further fault that it tolerates.")
  private int warmup = 90;

  @Option(
      names = "--against",
      paramLabel = "FILE",
      description =
          "Print what became slower by more than the noise since FILE, which an earlier run has"
              + " written; the exit code is 1 if something did. Only Lockstep and the floor run, and"
              + " are warmed as long as then.")
  private Path against;

  @Option(
      names = "--write",
      paramLabel = "DIR",
      description =
          "Write the tables into DIR/performance.md, the plots into DIR/results, and"
              + " DIR/performance-baseline.json.")
  private Path write;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  CompareCommand() {}

  @Override
  public Integer call() throws IOException {
    Baseline baseline = against == null ? null : Baseline.read(against);
    if (baseline != null) {
      warmup = baseline.warmupSeconds();
      if (!spec.commandLine().getParseResult().hasMatchedOption("--fsync")) {
        fsync = baseline.fsync();
      }
    }
    Plan plan = plan();
    PrintWriter err = spec.commandLine().getErr();
    String classPath = plan.needsPeers() ? PeersBuild.classPath(err) : "";
    err.printf(
        "Comparing %d sides, rounds: %d. This takes about %s; leave the machine alone meanwhile.%n",
        plan.stages().size(), rounds, Comparison.duration(plan.estimatedSeconds()));
    err.flush();
    Results results =
        new Comparison(
                plan,
                classPath,
                line -> {
                  err.println(line);
                  err.flush();
                })
            .run();
    Report report = new Report(results);
    if (write != null) {
      report.write(write);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Json.print(out, results.toMap());
    } else {
      out.print(report.toText());
      out.flush();
    }
    if (baseline != null) {
      return judge(baseline.against(results), json ? err : out);
    }
    return results.failures().isEmpty() ? 0 : Main.FAILED;
  }

  private static int judge(Baseline.Verdict verdict, PrintWriter to) {
    if (verdict.compared() == 0) {
      throw new CommandFailure("Nothing was measured that is in the earlier run, too.");
    }
    verdict.slower().forEach(line -> to.println("Slower: " + line));
    if (verdict.slower().isEmpty()) {
      to.printf("Nothing became slower by more than the noise, of %d loads.%n", verdict.compared());
    }
    to.flush();
    return verdict.slower().isEmpty() ? 0 : Main.FAILED;
  }

  private Plan plan() {
    Set<String> wanted = new LinkedHashSet<>(against == null ? peers : Set.of("floor"));
    wanted.remove("none");
    for (String peer : wanted) {
      if (!Plan.PEERS.contains(peer)) {
        throw bad(
            "--peers has '"
                + peer
                + "' but there are "
                + String.join(", ", Plan.PEERS)
                + ", and none");
      }
    }
    payloads.forEach(bytes -> {
      if (bytes != 0 && (bytes < 4 || bytes > 1 << 20)) {
        throw bad("--payload is " + bytes + " but must be 0, or 4 to " + (1 << 20));
      }
    });
    clients.forEach(count -> range("--clients", count, 2000));
    inFlight.forEach(count -> range("--in-flight", count, 4096));
    range("--rounds", rounds, 100);
    range("--seconds", seconds, 3600);
    range("--warm-up", warmup, 3600);
    for (int count : clients) {
      for (int each : inFlight) {
        if ((long) count * each > MOST_CALLS) {
          throw bad(
              "--clients times --in-flight is "
                  + (long) count * each
                  + " but must be at most "
                  + MOST_CALLS);
        }
      }
    }
    return Plan.of(
        new Plan.Wish(wanted, payloads, clients, inFlight, fsync, full), rounds, seconds, warmup);
  }

  private void range(String option, int value, int most) {
    if (value < 1 || value > most) {
      throw bad(option + " is " + value + " but must be 1 to " + most);
    }
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
