package dev.lockstep.cli.fabric;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFile;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.MigrationCheck;
import dev.lockstep.fabric.folder.Operator;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.takeover.BlockFolders;
import dev.lockstep.fabric.takeover.BlockSource;
import dev.lockstep.fabric.takeover.ChainCopy;
import dev.lockstep.fabric.takeover.Migration;
import dev.lockstep.fabric.takeover.OrdererSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric takeover} command. */
@NullMarked
@Command(
    name = "takeover",
    description = {
      "Continue a channel's chain that another ordering service made.",
      "Copies and verifies the chain, then approves continuing after its last block, as each node in"
          + " this folder. The channel must be in maintenance mode. Run again, it copies only new"
          + " blocks."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricTakeoverCommand implements Callable<Integer> {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(names = "--channel", paramLabel = "NAME", required = true, description = "The channel.")
  private String channel;

  @Option(
      names = "--from-folder",
      paramLabel = "FOLDER",
      description =
          "An orderer's ledger, a frontend's blocks of the channel, or one .block file for each block.")
  private @Nullable Path folder;

  @Option(names = "--from-orderer", paramLabel = "HOST:PORT", description = "A running orderer.")
  private @Nullable String orderer;

  @Option(
      names = "--reader",
      paramLabel = "FOLDER",
      description = "With --from-orderer: the MSP folder of a member of an orderer organisation.")
  private @Nullable Path reader;

  @Option(
      names = "--msp-id",
      paramLabel = "ID",
      defaultValue = "OrdererMSP",
      description = "The reader's MSP id (default: ${DEFAULT-VALUE}).")
  private String mspId;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "The authority of the orderer's TLS certificate. Without it, TLS is not used.")
  private @Nullable Path authority;

  @Option(names = "--tls-cert", paramLabel = "FILE", description = "For mutual TLS.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "For mutual TLS.")
  private @Nullable Path key;

  @Option(
      names = "--copy-only",
      description = "Approve nothing. Use this before maintenance mode, to keep the outage short.")
  private boolean copyOnly;

  @Option(
      names = "--old-service-stopped",
      description =
          "Do without maintenance mode: the old service is stopped for good, and no peer has a later block.")
  private boolean stopped;

  @Option(
      names = "--check",
      description =
          "Change nothing: say which step the migration has reached, and what comes next. Without a source, it goes by the last copy. The exit code is 1 if something must be put right.")
  private boolean check;

  @Option(
      names = "--same-addresses",
      description = "With --check: the frontends get the addresses of the old orderers.")
  private boolean sameAddresses;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (!ChannelConfig.isChannelId(channel)) {
      throw bad("--channel is '" + channel + "', which is not a channel's name");
    }
    if (check ? copyOnly || stopped : sameAddresses) {
      throw bad(
          check
              ? "--check goes with neither --copy-only nor --old-service-stopped"
              : "--same-addresses needs --check");
    }
    if (check) {
      BlockSource old = folder == null && orderer == null ? null : source();
      FabricFolder service = FabricFolder.open(directory);
      MigrationCheck steps = new MigrationCheck(service, channel, sameAddresses);
      return Approvals.with(service, operator -> print(steps.run(operator, old)));
    }
    BlockSource source = source();
    FabricFolder service = FabricFolder.open(directory);
    return Approvals.with(service, operator -> takeOver(service, operator, source));
  }

  private void print(Migration migration) {
    String done = "Channel " + channel + ": " + migration.done();
    if (migration.harms()) {
      throw new CommandFailure(done + ". Next, " + migration.next());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(done + ".");
    out.println(
        migration.next().isEmpty()
            ? "The migration is complete."
            : "Next, " + migration.next() + ".");
    out.flush();
  }

  private void takeOver(FabricFolder service, Operator operator, BlockSource source)
      throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Directory known = copyOnly ? Directory.EMPTY : operator.directory();
    BlockHeader earlier = known.takenOver().get(channel);
    if (earlier != null && !known.removed().contains(channel)) {
      out.printf(
          "Channel %s was taken over at %s. The nodes here get its history from the others.%n",
          channel, describe(earlier));
      out.flush();
      return;
    }
    ChainCopy.Tip tip = operator.stage(channel, source, progress(spec.commandLine().getErr()));
    out.printf("Verified channel %s up to %s.%n", channel, describe(tip.header()));
    service.warnings(tip.config(), known).forEach(each -> out.println("WARNING: " + each + "."));
    out.flush();
    if (copyOnly) {
      return;
    }
    if (!tip.config().isInMaintenance() && !stopped) {
      throw new CommandFailure(
          "the channel is not in maintenance mode, so the old service could still add blocks and"
              + " fork the chain; put it into maintenance mode, or see --old-service-stopped");
    }
    operator.requireContinued(channel, tip.header());
    Proposal proposal = Proposal.AddChannel.takeOver(tip.configBlock(), tip.header());
    Approvals.approve(operator, proposal, out, "The channel is taken over.");
  }

  static String describe(BlockHeader last) {
    return "height %d, hash %s"
        .formatted(
            last.getNumber() + 1, HexFormat.of().formatHex(BlockHeaders.hash(last).toByteArray()));
  }

  static LongConsumer progress(PrintWriter err) {
    long[] shown = {System.nanoTime()};
    return number -> {
      if (System.nanoTime() - shown[0] > PROGRESS_NANOS) {
        shown[0] = System.nanoTime();
        err.println("Verified block " + number);
        err.flush();
      }
    };
  }

  private BlockSource source() throws IOException {
    if (folder != null && orderer == null) {
      return BlockFolders.open(folder, channel);
    }
    if (folder != null || orderer == null) {
      throw bad("say either --from-folder or --from-orderer");
    }
    if (reader == null) {
      throw bad("--from-orderer needs --reader");
    }
    if ((certificate == null) != (key == null) || (key != null && authority == null)) {
      throw bad("mutual TLS needs --ca-file, --tls-cert and --tls-key");
    }
    InetSocketAddress address = FabricFile.address(orderer);
    if (address.getHostString().isEmpty()) {
      throw bad("--from-orderer is '" + orderer + "' but must be a host and a port");
    }
    Running.silenceGrpc();
    try {
      return new OrdererSource(
          address, channel, MspFolder.signer(reader, mspId), authority, certificate, key);
    } catch (RefusedException e) {
      throw bad(String.valueOf(e.getMessage()));
    }
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
