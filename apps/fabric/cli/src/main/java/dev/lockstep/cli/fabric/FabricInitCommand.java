package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.PlacementOptions;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.folder.NodeCard;
import dev.lockstep.fabric.folder.PublicFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric init} command. */
@Command(
    name = "init",
    description = {
      "Create an ordering service in a new folder.",
      "Takes what cryptogen and configtxgen made: the folder of each orderer with its msp/ and"
          + " tls/, and the genesis block of each channel. Keys stay where they are; the new folder"
          + " names them. Each node gets a frontend, which runs in its process unless told"
          + " otherwise.",
      "With --join it reads no key, and writes only the public files for 'fabric install'."
    },
    footer = FabricInitCommand.PORTS,
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricInitCommand implements Callable<Integer> {
  static final String PORTS =
      "%nA node's ports, from its base port on: +0 other nodes, +1 frontends, +2 replica status, +3"
          + " blocks, +4 PEERS AND CLIENTS (the orderer endpoint in configtx.yaml), +7 osnadmin, +8"
          + " operations, +9 operations of a separate frontend.";

  private static final int LEAST_NODES = 4;
  private static final int DEFAULT_BASE_PORT = 7050;

  @Option(
      names = "--genesis",
      paramLabel = "FILE",
      split = ",",
      description = "The genesis block of each channel to begin with (default: none).")
  private List<Path> genesis = List.of();

  @Option(
      names = "--orderer",
      paramLabel = "FOLDER",
      split = ",",
      description =
          "The folder of each orderer, with msp/ and tls/, like"
              + " ordererOrganizations/example.com/orderers/orderer1.example.com; one for each"
              + " node.")
  private List<Path> orderers = List.of();

  @Option(
      names = "--join",
      paramLabel = "FILE",
      split = ",",
      description = "Instead of --orderer: each organisation's node-ID.yaml from 'fabric keygen'.")
  private List<Path> cards = List.of();

  @Option(
      names = "--msp-id",
      paramLabel = "ID",
      defaultValue = "OrdererMSP",
      split = ",",
      description = "The MSP id of all orderers, or of each (default: ${DEFAULT-VALUE}).")
  private List<String> mspIds;

  @Option(
      names = "--heavy",
      paramLabel = "ID",
      split = ",",
      description = "The 2F nodes that get WHEAT's larger weight. Needs more than 3F+1 nodes.")
  private List<Integer> heavy = List.of();

  @Option(
      names = "--envelope-bytes",
      paramLabel = "SIZE",
      converter = Quantities.Bytes.class,
      description =
          "Room for the AbsoluteMaxBytes of channels that are added or taken over later. It cannot be raised afterwards, and ends at 60MiB (default: that of the genesis blocks, or else 10MiB).")
  private int envelopeBytes;

  @Mixin private PlacementOptions placement = new PlacementOptions(DEFAULT_BASE_PORT);

  @Option(
      names = "--client-ca",
      paramLabel = "FILE",
      split = ",",
      description =
          "Certificates of TLS authorities: frontends let in only their clients (mutual TLS).")
  private List<Path> clientRoots = List.of();

  @Option(names = "--separate-frontends", description = "Frontends run in processes of their own.")
  private boolean separate;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricInitCommand() {}

  @Override
  public Integer call() throws IOException {
    Path directory = placement.directory();
    new LoadOptions(spec).require("--envelope-bytes", envelopeBytes, 0, Integer.MAX_VALUE);
    List<String> warnings = cards.isEmpty() ? create(directory) : join(directory);
    print(directory, warnings);
    return 0;
  }

  private List<String> join(Path directory) throws IOException {
    for (String option :
        List.of(
            "--orderer",
            "--msp-id",
            "--host-list",
            "--base-port",
            "--durability",
            "--client-ca",
            "--separate-frontends")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw bad(
            option + " does not go with --join: each organisation gave it to 'fabric keygen'");
      }
    }
    requireEnough("--join", cards.size(), "files");
    List<NodeCard> nodes = new ArrayList<>();
    for (Path each : cards) {
      nodes.add(NodeCard.read(each));
    }
    return PublicFiles.found(directory, nodes, genesis, heavy, envelopeBytes);
  }

  private void requireEnough(String option, int count, String what) {
    if (count < LEAST_NODES) {
      throw bad(
          "%s names %d %s, but at least four nodes are needed so that one may be faulty"
              .formatted(option, count, what));
    }
  }

  private List<String> create(Path directory) throws IOException {
    requireEnough("--orderer", orderers.size(), "folders");
    if (mspIds.size() != 1 && mspIds.size() != orderers.size()) {
      throw bad(
          "--msp-id names " + mspIds.size() + " ids, but must name one, or one for each orderer");
    }
    int hosts = placement.hostCount().orElse(orderers.size());
    if (hosts != orderers.size()) {
      throw bad(
          "--host-list names "
              + hosts
              + " machines, but --orderer "
              + orderers.size()
              + " folders");
    }
    return new FabricInit(
            orderers,
            mspIds,
            genesis,
            placement.hosts(orderers.size()),
            placement.basePort(),
            separate,
            clientRoots,
            placement.durability())
        .write(directory, heavy, envelopeBytes);
  }

  private void print(Path directory, List<String> warnings) throws IOException {
    FabricFolder made = FabricFolder.open(directory);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("directory", directory.toString());
      summary.put("faults", made.cluster().cluster().faults());
      summary.put("channels", made.channels());
      summary.put("nodes", made.nodes().stream().map(Path::toString).toList());
      summary.put("frontends", made.listeners());
      summary.put("fingerprint", PublicFiles.fingerprint(made));
      summary.put("warnings", warnings);
      Json.print(out, summary);
    } else {
      out.printf(
          "Ordering service in %s: %d nodes, of which %d may be faulty; channels %s.%n",
          directory,
          made.file().nodes().size(),
          made.cluster().cluster().faults(),
          made.channels().isEmpty() ? "none yet" : String.join(", ", made.channels()));
      made.listeners().forEach((name, listen) -> out.printf("  %s listens at %s%n", name, listen));
      if (genesis.isEmpty() && envelopeBytes == 0) {
        out.println(
            "Its envelopes are limited to 10 MiB for good. If a channel allows more, make it again with --envelope-bytes.");
      }
      if (!cards.isEmpty()) {
        out.printf(
            "It holds no secret. Each organisation runs 'lockstep fabric install' with it.%nFingerprint: %s%n",
            PublicFiles.fingerprint(made));
      }
      warnings.forEach(warning -> out.println("WARNING: " + warning + "."));
      out.flush();
    }
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
