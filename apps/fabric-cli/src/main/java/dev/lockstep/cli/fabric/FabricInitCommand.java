package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.PlacementOptions;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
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
      "Make a new ordering service, in a new folder.",
      "Takes what cryptogen and configtxgen made: the folder of each orderer with its msp/ and"
          + " tls/, and the genesis block of each channel. Keys stay where they are; the new folder"
          + " names them. Each node gets a frontend, which runs in its process unless told"
          + " otherwise."
    },
    footer =
        "%nThe ports of a node are, in this order, for other nodes, frontends, status, blocks, and peers and clients of Fabric.",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricInitCommand implements Callable<Integer> {
  private static final int LEAST_NODES = 4;
  private static final int DEFAULT_BASE_PORT = 7050;

  @Option(
      names = "--genesis",
      paramLabel = "FILE",
      required = true,
      split = ",",
      description = "The genesis block of each channel.")
  private List<Path> genesis;

  @Option(
      names = "--orderer",
      paramLabel = "FOLDER",
      required = true,
      split = ",",
      description =
          "The folder of each orderer, with msp/ and tls/, like"
              + " ordererOrganizations/example.com/orderers/orderer1.example.com; one for each"
              + " node.")
  private List<Path> orderers;

  @Option(
      names = "--msp-id",
      paramLabel = "ID",
      defaultValue = "OrdererMSP",
      description = "The MSP id of the orderers' organisation (default: ${DEFAULT-VALUE}).")
  private String mspId;

  @Mixin private PlacementOptions placement = new PlacementOptions(DEFAULT_BASE_PORT);

  @Option(
      names = "--client-root",
      paramLabel = "FILE",
      split = ",",
      description =
          "Certificates of TLS authorities: frontends let in only their clients (mutual TLS).")
  private List<Path> clientRoots = List.of();

  @Option(names = "--separate-frontends", description = "Frontends run in processes of their own.")
  private boolean separate;

  @Option(names = "--json", description = "Print one JSON object that says what was made.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricInitCommand() {}

  @Override
  public Integer call() throws IOException {
    if (orderers.size() < LEAST_NODES) {
      throw bad(
          "--orderer names "
              + orderers.size()
              + " folders, but at least four nodes are needed so that one may be faulty");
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
    Path directory = placement.directory();
    List<String> warnings =
        new FabricInit(
                orderers,
                mspId,
                genesis,
                placement.hosts(orderers.size()),
                placement.basePort(),
                separate,
                clientRoots,
                placement.durability())
            .write(directory);
    FabricFolder made = FabricFolder.open(directory);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("directory", directory.toString());
      summary.put("faults", made.cluster().cluster().faults());
      summary.put("channels", made.channels());
      summary.put("nodes", made.nodes().stream().map(Path::toString).toList());
      summary.put("frontends", made.listeners());
      summary.put("warnings", warnings);
      Json.print(out, summary);
    } else {
      out.printf(
          "Ordering service in %s: %d nodes, of which %d may be faulty; channels %s.%n",
          directory,
          made.nodes().size(),
          made.cluster().cluster().faults(),
          String.join(", ", made.channels()));
      made.listeners().forEach((name, listen) -> out.printf("  %s listens at %s%n", name, listen));
      warnings.forEach(warning -> out.println("WARNING: " + warning + "."));
      out.flush();
    }
    return 0;
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
