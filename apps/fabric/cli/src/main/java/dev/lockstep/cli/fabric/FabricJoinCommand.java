package dev.lockstep.cli.fabric;

import com.google.protobuf.ByteString;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.folder.FabricFile;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.Operator;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.Role;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.GenesisBlock;
import java.io.IOException;
import java.io.PrintWriter;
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
      "Add a channel to a running ordering service.",
      "Approves it as each node in this folder. When enough organisations have"
          + " approved, all nodes add it at the same point in the order. Nothing is"
          + " restarted."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricJoinCommand implements Callable<Integer> {
  private static final String ADDED = "The channel is there.";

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
      description =
          "MSP folder of an admin, like users/Admin@example.com/msp. An admin who alone satisfies"
              + " /Channel/Orderer/Admins of an existing channel, and whose organisation runs a quorum of the nodes, needs no other approval.")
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
    GenesisBlock block;
    SigningIdentity signer;
    try {
      block = GenesisBlock.of(ByteString.copyFrom(FabricFile.readBlock(genesis)));
    } catch (RefusedException e) {
      throw new IOException(genesis + " cannot be used: " + e.getMessage(), e);
    }
    try {
      signer = admin == null ? null : MspFolder.signer(admin, mspId);
    } catch (RefusedException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    return Approvals.with(
        folder,
        operator -> {
          operator.requireContinued(block.config().channelId(), block.proposal().tip());
          folder.requireUnforgeable(block.config(), operator.directory());
          folder
              .warnings(block.config(), operator.directory())
              .forEach(warning -> out.println("WARNING: " + warning + "."));
          if (signer != null && addAsAdmin(operator, block, signer)) {
            out.println(ADDED);
            out.flush();
          } else {
            Approvals.approve(operator, block.proposal(), out, ADDED);
          }
        });
  }

  /** Tries each channel's policy. False if the admin is one of several whose approval is needed. */
  private static boolean addAsAdmin(Operator operator, GenesisBlock block, SigningIdentity signer)
      throws IOException {
    String refusal = "the service has no channel yet";
    for (Commands.ChannelHeight each : operator.group().heights()) {
      Commands.Verdict verdict =
          operator
              .group()
              .join(new Envelopes(signer, each.channel()).join(block.proposal().configBlock()));
      if (verdict.status() == Status.SUCCESS) {
        return true;
      }
      refusal = verdict.info();
    }
    Identity member = block.config().msps().memberOrNull(signer.serialized());
    if (member == null || !member.has(Role.ADMIN)) {
      throw new CommandFailure("the nodes refuse the channel: " + refusal);
    }
    return false;
  }
}
