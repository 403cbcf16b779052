package dev.lockstep.cli.fabric;

import dev.lockstep.benchmarks.Axis;
import dev.lockstep.benchmarks.LinePlot;
import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.config.Durability;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.load.SigningSpeed;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.sample.SampleNetwork;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
      "Measure ordering services of several sizes on this machine, and draw the figures.",
      "For each number of nodes a service with one frontend is made, with identities of its own,"
          + " and each size of blocks, envelopes and audiences is measured on it. In DIR come"
          + " results.md, results.json, a picture for each number of nodes and size of blocks, and"
          + " one of how many block signatures a node makes with how many threads."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricEvaluateCommand implements Callable<Integer> {
  private static final int LEAST_NODES = 4;
  private static final int STREAMS = 8;
  private static final int WINDOW = 100;

  @Parameters(paramLabel = "DIR", description = "Where everything goes; it must not exist.")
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
      split = ",",
      defaultValue = "40,200,1024,4096",
      description =
          "Data of an envelope; certificate and signature come to that (default:"
              + " ${DEFAULT-VALUE}).")
  private List<Integer> sizes;

  @Option(
      names = "--receivers",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,2,4,8,16,32",
      description = "How many follow the chain (default: ${DEFAULT-VALUE}).")
  private List<Integer> receivers;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "Before the first measurement of a service (default: ${DEFAULT-VALUE}).")
  private int warmUp;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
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
    for (List<Integer> each : List.of(blocks, sizes, receivers, List.of(seconds))) {
      if (Collections.min(each) < 1) {
        throw bad("--block, --envelope, --receivers and --seconds must be at least 1");
      }
    }
    if (Files.exists(directory)) {
      throw bad(directory + " exists; nothing is overwritten");
    }
    List<Map<String, Object>> rows = new ArrayList<>();
    for (int count : nodes) {
      SampleNetwork network =
          SampleNetwork.write(directory.resolve("network-of-" + count), count, blocks);
      if (rows.isEmpty()) {
        plotSigning(signer(network.orderers().get(0).resolve("msp"), SampleNetwork.ORDERERS));
      }
      rows.addAll(measure(network, directory.resolve("service-of-" + count)));
      try (PrintWriter results =
          new PrintWriter(Files.newBufferedWriter(directory.resolve("results.json")))) {
        Json.print(results, rows);
      }
      Files.writeString(directory.resolve("results.md"), page(rows));
    }
    return 0;
  }

  private static String page(List<Map<String, Object>> rows) {
    StringBuilder page =
        new StringBuilder("| nodes | channel | data, B | receivers | envelopes/s | blocks/s |")
            .append(" p50, ms | p95, ms | processor time of the service per envelope, us |\n")
            .append("| --- | --- | --- | --- | --- | --- | --- | --- | --- |\n");
    for (Map<String, Object> row : rows) {
      for (String column :
          List.of(
              "nodes",
              "channel",
              "dataBytes",
              "receivers",
              "envelopesPerSecond",
              "blocksPerSecond",
              "p50Millis",
              "p95Millis",
              "cpuMicrosPerEnvelope")) {
        page.append("| ").append(Objects.toString(row.get(column), "-")).append(' ');
      }
      page.append("|\n");
    }
    return page.toString();
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }

  private static SigningIdentity signer(Path folder, String mspId) throws IOException {
    try {
      return MspFolder.signer(folder, mspId);
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private List<Map<String, Object>> measure(SampleNetwork network, Path service)
      throws IOException, InterruptedException {
    int count = network.orderers().size();
    new FabricInit(
            network.orderers(),
            SampleNetwork.ORDERERS,
            network.genesis(),
            Collections.nCopies(count, "127.0.0.1"),
            basePort,
            true,
            List.of(),
            Durability.DURABLE)
        .write(service);
    FabricFolder folder = FabricFolder.open(service);
    folder.keepFrontends(1);
    SigningIdentity client = signer(network.client(), SampleNetwork.CLIENTS);
    List<Map<String, Object>> all = new ArrayList<>();
    Cleanup down = new Cleanup(() -> fabric("down", service.toString()));
    try (down) {
      fabric("up", service.toString(), "--timeout", "300");
      int before = warmUp;
      for (int messages : blocks) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int size : sizes) {
          for (int each : receivers) {
            Map<String, Object> row =
                new Measurement(
                        folder,
                        SampleNetwork.channel(messages),
                        client,
                        STREAMS,
                        WINDOW,
                        1,
                        before,
                        seconds)
                    .run(size, each);
            say(Measurement.describe(row));
            rows.add(row);
            before = Math.min(warmUp, 2);
          }
        }
        ThroughputPlot.write(
            directory.resolve("nodes-" + count + "-blocks-of-" + messages + ".svg"),
            count + " nodes, blocks of " + messages,
            rows);
        all.addAll(rows);
      }
    }
    return all;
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

  private void plotSigning(SigningIdentity signer) throws IOException, InterruptedException {
    List<LinePlot.Point> points = new ArrayList<>();
    int most = 2 * Runtime.getRuntime().availableProcessors();
    for (int threads = 1; threads <= most; threads++) {
      double rate = SigningSpeed.measure(signer, threads, Math.min(seconds, 3));
      say(String.format("%d threads sign %.0f blocks/s", threads, rate));
      points.add(new LinePlot.Point(threads, rate, String.format("%.0f", rate)));
    }
    LinePlot plot =
        new LinePlot(
            "Signatures of blocks",
            new Axis("threads", false),
            new Axis("blocks per second", false));
    plot.add("one node", 0, false, points);
    Files.writeString(directory.resolve("signatures.svg"), plot.toSvg());
  }
}
