package dev.lockstep.cli.fabric;

import com.google.protobuf.ByteString;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.hyperledger.fabric.protos.common.Status;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric join} command. */
@Command(
    name = "join",
    description = {
      "Add a channel to an ordering service that runs.",
      "All nodes take it up at the same moment, and all frontends a few seconds later. Nothing is"
          + " restarted."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricJoinCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(
      names = "--genesis",
      paramLabel = "FILE",
      required = true,
      description = "The genesis block of the channel, as configtxgen makes it.")
  private Path genesis;

  @Option(
      names = "--admin",
      paramLabel = "FOLDER",
      required = true,
      description =
          "MSP folder of an admin of the orderers, like users/Admin@example.com/msp. The first"
              + " channel of the service must know him as such.")
  private Path admin;

  @Option(
      names = "--msp-id",
      paramLabel = "ID",
      defaultValue = "OrdererMSP",
      description = "MSP id of the orderers' organisation (default: ${DEFAULT-VALUE}).")
  private String mspId;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricJoinCommand() {}

  @Override
  public Integer call() throws IOException {
    FabricFolder folder = FabricFolder.open(directory);
    PrintWriter out = spec.commandLine().getOut();
    folder.warnings(genesis).forEach(warning -> out.println("WARNING: " + warning + "."));
    SigningIdentity signer;
    try {
      signer = MspFolder.signer(admin, mspId);
    } catch (RefusedException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    ByteString request =
        new Envelopes(signer, folder.channels().get(0))
            .join(ByteString.copyFrom(Files.readAllBytes(genesis)))
            .toByteString();
    ClientDirectory client = ClientDirectory.open(folder.cluster().firstClient());
    try (ServiceProxy group =
        ServiceProxy.builder(client.cluster(), client.credentials()).build()) {
      Commands.Verdict verdict =
          Commands.readVerdicts(group.invokeOrdered(Commands.join(request)), 1).get(0);
      if (verdict.status() != Status.SUCCESS) {
        throw new CommandFailure("the nodes refuse the channel: " + verdict.info());
      }
    } catch (dev.lockstep.services.command.RefusedException e) {
      throw new CommandFailure("the group's answer makes no sense: " + e.getMessage());
    }
    out.println("The channel is there.");
    out.flush();
    return 0;
  }
}
