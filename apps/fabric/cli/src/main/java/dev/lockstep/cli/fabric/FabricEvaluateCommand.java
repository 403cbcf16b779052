package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.fabric.bench.FabricEvaluation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric evaluate} command. */
@Command(
    name = "evaluate",
    description = {
      "Measure ordering services of several sizes on this machine, and plot the results.",
      "For each number of nodes, creates a service with one frontend and"
          + " measures each block size, envelope size and number of receivers. Writes"
          + " results.md, results.json and the plots to DIR."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricEvaluateCommand implements Callable<Integer> {
  private static final int LEAST_NODES = 4;
  private static final int PORTS = 65_536;
  private static final int NODE_PORTS = 10;

  @Parameters(
      paramLabel = "DIR",
      description = "The folder for the services and results; it must not exist.")
  private Path directory;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      defaultValue = "4,7,10",
      description = "Ordering nodes (default: ${DEFAULT-VALUE}).")
  private List<Integer> nodes;

  @Option(
      names = "--block",
      paramLabel = "N",
      split = ",",
      defaultValue = "10,100,500",
      description = "Envelopes of a block (default: ${DEFAULT-VALUE}).")
  private List<Integer> blocks;

  @Option(
      names = "--envelope",
      paramLabel = "BYTES",
      converter = Quantities.Bytes.class,
      split = ",",
      defaultValue = "40,200,1024,4096",
      description =
          "Payload of an envelope, without certificate and signature (default:"
              + " ${DEFAULT-VALUE}).")
  private List<Integer> sizes;

  @Option(
      names = "--receivers",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,2,4,8,16,32",
      description = "Number of receivers (default: ${DEFAULT-VALUE}).")
  private List<Integer> receivers;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "30",
      description =
          "Warm-up before the first measurement of a service (default: ${DEFAULT-VALUE}).")
  private int warmUp;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "10",
      description = "How long each measurement takes (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      defaultValue = "17050",
      description = "First port; ten more for each node (default: ${DEFAULT-VALUE}).")
  private int basePort;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricEvaluateCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (Collections.min(nodes) < LEAST_NODES) {
      throw bad("--nodes must be at least " + LEAST_NODES + ", so that one may be faulty");
    }
    LoadOptions options = new LoadOptions(spec);
    options.check(sizes, receivers, warmUp, seconds);
    blocks.forEach(each -> options.require("--block", each, 1, Integer.MAX_VALUE));
    nodes.forEach(each -> options.require("--nodes", each, LEAST_NODES, PORTS / NODE_PORTS - 1));
    options.require("--base-port", basePort, 1, PORTS - NODE_PORTS * Collections.max(nodes));
    if (Files.exists(directory)) {
      throw bad(directory + " exists; nothing is overwritten");
    }
    FabricEvaluation.Control control =
        new FabricEvaluation.Control() {
          @Override
          public void up(Path service) throws IOException {
            fabric("up", service.toString(), "--timeout", "300");
          }

          @Override
          public void down(Path service) throws IOException {
            fabric("down", service.toString());
          }
        };
    new FabricEvaluation(
            new FabricApplication(),
            directory,
            nodes,
            blocks,
            sizes,
            receivers,
            warmUp,
            seconds,
            basePort,
            control,
            this::say)
        .run();
    return 0;
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }

  private void fabric(String... words) throws IOException {
    if (spec.parent().commandLine().execute(words) != 0) {
      throw new IOException("the ordering service cannot be measured; see above");
    }
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
