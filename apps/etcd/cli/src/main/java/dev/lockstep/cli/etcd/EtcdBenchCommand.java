package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.bench.FilledKeys;
import dev.lockstep.apps.etcd.bench.LoadGenerator;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.config.Units;
import dev.lockstep.report.MarkdownTable;
import dev.lockstep.report.Spread;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code lockstep etcd bench} command. */
@Command(
    name = "bench",
    description = {
      "Measure servers of the etcd API, interleaved, with the same load generator.",
      "It writes keys under a new prefix in /lockstep-bench/ and deletes them at the end. Their"
          + " history stays until a compaction, so use servers that are made for the test."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdBenchCommand implements Callable<Integer> {
  private static final int PROGRESS_BYTES = 128 << 20;

  @Parameters(
      paramLabel = "ENDPOINT",
      arity = "1..*",
      description = "A gateway or an etcd member, such as 127.0.0.1:2379.")
  private List<String> endpoints;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Measurements of each load on each endpoint (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "2",
      description = "The length of one measurement (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "10",
      description = "How long each load runs on each endpoint first (default: ${DEFAULT-VALUE}).")
  private int warmup;

  @Option(
      names = "--fill",
      paramLabel = "SIZE",
      description =
          "Measure only puts of 1 KiB on a state of this size, such as 2GiB. Its keys are written first, and stay for the next run.")
  private @Nullable String fill;

  @Mixin private EndpointOptions tls;
  @Mixin private ReportOption report;

  /** Made by picocli. */
  EtcdBenchCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (rounds < 1 || seconds < 1 || warmup < 0) {
      throw new IOException("--rounds and --seconds must be at least 1, and --warm-up at least 0");
    }
    FilledKeys keys = fill == null ? null : filledKeys(fill);
    List<LoadGenerator> targets = new ArrayList<>();
    try {
      for (String endpoint : endpoints) {
        targets.add(new LoadGenerator(tls.connect(endpoint)));
      }
      for (int i = 0; keys != null && i < targets.size(); i++) {
        fill(targets.get(i), endpoints.get(i), keys);
      }
      measure(targets);
    } finally {
      for (int i = 0; i < targets.size(); i++) {
        close(targets.get(i), endpoints.get(i));
      }
    }
    return 0;
  }

  private static FilledKeys filledKeys(String size) throws IOException {
    long count = Units.SIZE.parse(size).orElse(0L) / FilledKeys.VALUE_BYTES;
    if (count < 1) {
      throw new IOException("--fill must be a size of at least 1KiB, such as 2GiB");
    }
    return new FilledKeys(count);
  }

  private void fill(LoadGenerator target, String endpoint, FilledKeys keys) {
    try {
      target.fill(
          keys,
          bytes -> {
            if (bytes % PROGRESS_BYTES == 0) {
              report.text().printf("%s: %d MiB are written%n", endpoint, bytes >> 20).flush();
            }
          });
    } catch (StatusRuntimeException e) {
      throw EndpointOptions.failure(endpoint, e);
    }
  }

  private List<LoadGenerator.Load> loads() {
    return Stream.of(LoadGenerator.Load.values())
        .filter(load -> (load == LoadGenerator.Load.FILLED_PUTS) == (fill != null))
        .toList();
  }

  private static void close(LoadGenerator target, String endpoint) {
    try {
      target.close();
    } catch (StatusRuntimeException e) {
      throw EndpointOptions.failure(endpoint, e);
    }
  }

  private void measure(List<LoadGenerator> targets) throws InterruptedException {
    Map<String, List<Double>> results = new HashMap<>();
    for (int round = warmup > 0 ? 0 : 1; round <= rounds; round++) {
      for (LoadGenerator.Load load : loads()) {
        for (int i = 0; i < targets.size(); i++) {
          double result;
          try {
            result = targets.get(i).run(load, round == 0 ? warmup : seconds);
          } catch (StatusRuntimeException e) {
            throw EndpointOptions.failure(endpoints.get(i), e);
          }
          String name = round == 0 ? "warm-up" : "round " + round;
          report
              .text()
              .printf(
                  Locale.ROOT, "%s, %s, %s: %.2f%n", name, endpoints.get(i), load.title(), result)
              .flush();
          if (round > 0) {
            results.computeIfAbsent(load.name() + i, key -> new ArrayList<>()).add(result);
          }
        }
      }
    }
    List<Map<String, Object>> rows = new ArrayList<>();
    MarkdownTable table =
        new MarkdownTable(
            Stream.concat(Stream.of("median (range)"), endpoints.stream()).toArray(String[]::new));
    for (LoadGenerator.Load load : loads()) {
      List<Object> cells = new ArrayList<>(List.of(load.title()));
      for (int i = 0; i < targets.size(); i++) {
        Spread spread = Spread.of(results.getOrDefault(load.name() + i, List.of()));
        rows.add(
            Json.fields(
                "endpoint",
                endpoints.get(i),
                "load",
                load.title(),
                "median",
                spread.median(),
                "min",
                spread.least(),
                "max",
                spread.most()));
        String format = spread.median() < 100 ? "%.2f (%.2f to %.2f)" : "%,.0f (%,.0f to %,.0f)";
        cells.add(
            String.format(Locale.ROOT, format, spread.median(), spread.least(), spread.most()));
      }
      table.row(cells.toArray());
    }
    report.say("%n%s", table);
    report.result("results", rows);
  }
}
