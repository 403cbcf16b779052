package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.bench.Measurement;
import dev.lockstep.fabric.bench.ThroughputPlot;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric bench} command. */
@Command(
    name = "bench",
    description = {
      "Measure the throughput and latency of a running ordering service.",
      "Clients broadcast signed envelopes over TLS, and receivers follow the"
          + " chain, as peers do. Several sizes and numbers of receivers are measured"
          + " one after the other. The channel's configuration sets the block size."
          + " The envelopes stay in the chain, so use a test channel."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricBenchCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(
      names = "--channel",
      paramLabel = "ID",
      required = true,
      description = "The channel to order envelopes on.")
  private String channel;

  @Option(
      names = "--user",
      paramLabel = "FOLDER",
      required = true,
      description = "MSP folder of the client, like users/User1@org1.example.com/msp.")
  private Path user;

  @Option(
      names = "--msp-id",
      paramLabel = "ID",
      defaultValue = "Org1MSP",
      description = "MSP id of the client (default: ${DEFAULT-VALUE}).")
  private String userMspId;

  @Option(
      names = "--envelope",
      paramLabel = "BYTES",
      converter = Quantities.Bytes.class,
      split = ",",
      defaultValue = "200",
      description =
          "Payload of an envelope, without certificate and signature (default:"
              + " ${DEFAULT-VALUE}).")
  private List<Integer> sizes;

  @Option(
      names = "--receivers",
      paramLabel = "N",
      split = ",",
      defaultValue = "1",
      description = "Number of receivers (default: ${DEFAULT-VALUE}).")
  private List<Integer> receivers;

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "8",
      description = "Broadcast streams (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Option(
      names = "--window",
      paramLabel = "N",
      defaultValue = "100",
      description = "Envelopes of a stream that may be unanswered (default: ${DEFAULT-VALUE}).")
  private int window;

  @Option(
      names = "--frontends",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of frontends that clients connect to (default: ${DEFAULT-VALUE}).")
  private int frontends;

  @Option(
      names = "--gateway",
      paramLabel = "N",
      description =
          "Submit as a peer's gateway does, with N transactions waiting for their blocks: a new stream for each, to all frontends here on a BFT channel, and else to one. Replaces --streams, --window and --frontends.")
  private Integer gateway;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "5",
      description = "Warm-up before each measurement (default: ${DEFAULT-VALUE}).")
  private int warmUp;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "15",
      description = "How long each measurement takes (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(names = "--svg", paramLabel = "FILE", description = "Plot the throughput as SVG.")
  private Path plot;

  @Option(names = "--json", description = "Print one JSON array.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricBenchCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadOptions options = new LoadOptions(spec);
    options.check(sizes, receivers, warmUp, seconds);
    options.require("--streams", streams, 1, LoadOptions.MAX_STREAMS);
    options.require("--window", window, 1, Integer.MAX_VALUE);
    options.require("--frontends", frontends, 1, Integer.MAX_VALUE);
    if (gateway != null) {
      options.require("--gateway", gateway, 1, Integer.MAX_VALUE);
      for (String other : List.of("--streams", "--window", "--frontends")) {
        if (spec.commandLine().getParseResult().hasMatchedOption(other)) {
          throw bad(other + " does not go with --gateway");
        }
      }
      streams = 1;
      window = gateway;
      frontends = Integer.MAX_VALUE;
    }
    FabricFolder folder = FabricFolder.open(directory);
    SigningIdentity client;
    try {
      client = MspFolder.signer(user, userMspId);
    } catch (RefusedException e) {
      throw bad(e.getMessage());
    }
    Measurement measurement =
        new Measurement(
            new FabricApplication(),
            folder,
            channel,
            client,
            streams,
            window,
            frontends,
            warmUp,
            seconds,
            gateway == null ? null : kind(folder));
    List<Map<String, Object>> rows = new ArrayList<>();
    for (int size : sizes) {
      for (int each : receivers) {
        Map<String, Object> row = measurement.run(size, each);
        rows.add(row);
        if (!json) {
          spec.commandLine().getOut().println(Measurement.describe(row));
          spec.commandLine().getOut().flush();
        }
      }
    }
    if (json) {
      Json.print(spec.commandLine().getOut(), rows);
    }
    if (plot != null) {
      ThroughputPlot.write(plot, "Channel " + channel, rows);
    }
    return 0;
  }

  private ConsensusKind kind(FabricFolder folder) throws IOException {
    return folder
        .storedChain(channel)
        .orElseThrow(() -> bad("no node or frontend here has the channel " + channel))
        .config()
        .kind();
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
