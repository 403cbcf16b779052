package dev.lockstep.cli.fabric;

import dev.lockstep.cli.HostConverter;
import dev.lockstep.cli.Main;
import dev.lockstep.config.Durability;
import dev.lockstep.fabric.folder.NodeKeygen;
import dev.lockstep.fabric.folder.NodeLayout;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric keygen} command. */
@NullMarked
@Command(
    name = "keygen",
    description = {
      "Make one organisation's node, with keys that never leave this machine.",
      "Its public file DIR/node-ID.yaml goes to whoever runs 'fabric init --join', or to all who"
          + " approve 'fabric add-node'. 'fabric install' takes in the folder that comes back."
    },
    footer = FabricInitCommand.PORTS,
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricKeygenCommand implements Callable<Integer> {
  private static final int MAX_BASE_PORT = 65_526;

  @Parameters(index = "0", paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "ID", description = "A number that no node has ever had.")
  private int id;

  @Option(
      names = "--orderer",
      paramLabel = "FOLDER",
      required = true,
      description = "The orderer's identity, with msp/ and tls/.")
  private Path orderer;

  @Option(
      names = "--msp-id",
      paramLabel = "ID",
      required = true,
      description = "The MSP id of its organisation.")
  private String mspId;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      required = true,
      converter = HostConverter.class,
      description = "Name or address at which the other nodes reach it.")
  private String host;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      defaultValue = "7050",
      description = "The first of its ten ports (default: ${DEFAULT-VALUE}).")
  private int basePort;

  @Option(
      names = "--client-ca",
      paramLabel = "FILE",
      split = ",",
      description = "Certificates of TLS authorities: the frontend requires mutual TLS.")
  private List<Path> clientRoots = List.of();

  @Option(names = "--separate-frontend", description = "The frontend runs in a process of its own.")
  private boolean separate;

  @Option(
      names = "--durability",
      paramLabel = "durable|memory|async",
      defaultValue = "durable",
      description = "As for 'fabric init' (default: ${DEFAULT-VALUE}).")
  private Durability durability;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (basePort < 1 || basePort > MAX_BASE_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--base-port is " + basePort + " but must be 1 to " + MAX_BASE_PORT);
    }
    Path card;
    try {
      card =
          NodeKeygen.generate(
              directory,
              id,
              host,
              basePort,
              new NodeLayout(orderer, mspId, separate, clientRoots, durability));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("Node %d is in %s. Its public file is %s.%n", id, directory, card);
    out.printf(
        "Channels must name its frontend as an orderer endpoint: %s:%d%n",
        host, basePort + NodeLayout.FRONTEND_PORT);
    out.flush();
    return 0;
  }
}
