package dev.lockstep.fabric.bench;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.Json;
import dev.lockstep.config.Durability;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.load.SigningSpeed;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.sample.SampleNetwork;
import dev.lockstep.report.Axis;
import dev.lockstep.report.LinePlot;
import dev.lockstep.report.MarkdownTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Measures ordering services of several sizes on this machine, and writes the tables and plots.
 *
 * @param blocks envelopes per block
 * @param sizes bytes of data in an envelope
 * @param warmUp seconds before the first measurement of a service
 * @param seconds of each measurement
 */
@NullMarked
public record FabricEvaluation(
    Application application,
    Path directory,
    List<Integer> nodes,
    List<Integer> blocks,
    List<Integer> sizes,
    List<Integer> receivers,
    int warmUp,
    int seconds,
    int basePort,
    Control control,
    Consumer<String> progress) {
  private static final int STREAMS = 8;
  private static final int WINDOW = 100;

  /** Starts and stops the service in a folder. */
  public interface Control {
    void up(Path service) throws IOException;

    void down(Path service) throws IOException;
  }

  public void run() throws IOException, InterruptedException {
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
  }

  private static String page(List<Map<String, Object>> rows) {
    MarkdownTable table =
        new MarkdownTable(
            "nodes",
            "channel",
            "data, B",
            "receivers",
            "envelopes/s",
            "blocks/s",
            "p50, ms",
            "p95, ms",
            "processor time of the service per envelope, us");
    List<String> keys =
        List.of(
            "nodes",
            "channel",
            "dataBytes",
            "receivers",
            "envelopesPerSecond",
            "blocksPerSecond",
            "p50Millis",
            "p95Millis",
            "cpuMicrosPerEnvelope");
    rows.forEach(row -> table.row(keys.stream().map(row::get).toArray()));
    return table.toString();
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
            List.of(SampleNetwork.ORDERERS),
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
    Cleanup down = new Cleanup(() -> control.down(service));
    try (down) {
      control.up(service);
      int before = warmUp;
      for (int messages : blocks) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int size : sizes) {
          for (int each : receivers) {
            Map<String, Object> row =
                new Measurement(
                        application,
                        folder,
                        SampleNetwork.channel(messages),
                        client,
                        STREAMS,
                        WINDOW,
                        1,
                        before,
                        seconds)
                    .run(size, each);
            progress.accept(Measurement.describe(row));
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

  private void plotSigning(SigningIdentity signer) throws IOException, InterruptedException {
    List<LinePlot.Point> points = new ArrayList<>();
    int most = 2 * Runtime.getRuntime().availableProcessors();
    for (int threads = 1; threads <= most; threads++) {
      double rate = SigningSpeed.measure(signer, threads, Math.min(seconds, 3));
      progress.accept(String.format("%d threads sign %.0f blocks/s", threads, rate));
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
