package dev.lockstep.cli.sql;

import dev.lockstep.cli.options.Quantities;
import dev.lockstep.sql.bench.SqlEvaluation;
import dev.lockstep.sql.tpcc.Options;
import dev.lockstep.sql.tpcc.Scale;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql evaluate} command. */
@Command(
    name = "evaluate",
    description = {
      "Compare a plain database with a replicated one on this machine, and plot the results.",
      "Both are created in DIR and run the TPC-C transactions interleaved. Writes results.md, the"
          + " median run of each as JSON, throughput.svg and latency.svg."
    },
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true)
final class SqlEvaluateCommand implements Callable<Integer> {
  private static final int FAILED = 1;

  @Parameters(
      paramLabel = "DIR",
      description = "The folder for the databases and results; it must not exist.")
  private Path directory;

  @Mixin private EngineOption engine;

  @Option(names = "--warehouses", paramLabel = "N", description = "Number of warehouses.")
  private int warehouses = 4;

  @Option(
      names = "--percent",
      paramLabel = "P",
      description = "Items, customers and orders, in percent of what the specification demands.")
  private int percent = 10;

  @Option(names = "--terminals", paramLabel = "N", description = "Number of terminals.")
  private int terminals = 8;

  @Option(names = "--rounds", paramLabel = "N", description = "Measurements of each database.")
  private int rounds = 3;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      description = "Before each measurement.")
  private int warmupSeconds = 45;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      description = "Of each measurement.")
  private int seconds = 15;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "First port of the replicas; ten for each.")
  private int basePort = 17_500;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlEvaluateCommand() {}

  @Override
  public Integer call() throws Exception {
    if (Files.exists(directory)) {
      throw new ParameterException(
          spec.commandLine(), directory + " exists; nothing is overwritten");
    }
    if (rounds < 1) {
      throw new ParameterException(spec.commandLine(), "--rounds must be at least 1");
    }
    Options like;
    try {
      Scale scale = Scale.part(warehouses, percent);
      like = new Options(scale, terminals, false, warmupSeconds, seconds, 1, List.of());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    return new SqlEvaluation(directory, like, rounds, basePort, this::sql, this::say).run()
        ? 0
        : FAILED;
  }

  private void sql(String... words) throws IOException {
    if (spec.parent().commandLine().execute(words) != 0) {
      throw new IOException("the replicated database cannot be measured; see above");
    }
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
