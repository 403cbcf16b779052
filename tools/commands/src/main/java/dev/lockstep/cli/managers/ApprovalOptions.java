package dev.lockstep.cli.managers;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.health.GroupFolder;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.CommandProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.OwnerConnection;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin of every {@link ManagerCommand}: it is signed here, or proposed to others. */
@NullMarked
public final class ApprovalOptions {
  public static final String FOUNDERS_HINT =
      "; 'lockstep upgrade DIR' gives this right to the current managers";

  private static final int PROPOSAL_SECONDS = 60;

  @Option(
      names = "--propose",
      paramLabel = "FILE",
      arity = "0..1",
      fallbackValue = "",
      description = OwnerConnection.PROPOSE_HELP)
  private @Nullable Path proposal;

  /** Made by picocli. */
  public ApprovalOptions() {}

  /** The value of {@code --propose}; null without that option. */
  public @Nullable Path proposal() {
    return proposal;
  }

  /**
   * Has the group execute the command with the keys in the folder, or proposes it.
   *
   * @param proxy has just had an answer from the group, and so knows the current view
   * @return whether the command was executed
   */
  public boolean carryOut(Path folder, ServiceProxy proxy, ManagerCommand command, PrintWriter out)
      throws IOException {
    ClusterConfig cluster = ClientFolders.open(folder).cluster();
    ManagerApprovals managers = new ManagerApprovals(cluster, proxy.view());
    int needed = managers.managers().needed();
    if (needed == 0) {
      throw unapproved(
          command,
          proxy.view().managers().needed() == 0
              ? GroupSession.NO_MANAGERS
              : "the group was founded without managers" + FOUNDERS_HINT);
    }
    if (proposal != null && OwnerConnection.isGroup(proposal)) {
      out.printf("%s%n", propose(folder, command, needed)).flush();
      return false;
    } else if (proposal != null) {
      if (Files.exists(proposal)) {
        throw new IOException(proposal + " exists already; choose a new file for the proposal");
      }
      new CommandProposal(
              cluster,
              new Bytes(command.statement()),
              Bytes.EMPTY,
              new GroupManager(cluster, proxy, List.of()).chain())
          .write(proposal);
      out.printf(GroupSession.PROPOSED + "%n", proposal, needed).flush();
      return false;
    }
    List<ManagerKey> keys = List.of();
    if (Files.exists(folder.resolve("cluster.yaml"))) {
      ClusterDirectory directory = ClusterDirectory.open(folder);
      AdminClient.refuseCopy(directory);
      keys = directory.managerKeys();
    }
    byte[] approval = managers.extend(command.statement(), new byte[0], keys);
    if (managers.missing(approval) > 0) {
      boolean follows = managers.managers().equals(proxy.view().managers());
      throw unapproved(
          command,
          "this needs %d of the %s managers, and %s holds the keys of %d%s"
              .formatted(
                  needed,
                  follows ? "group's" : "founding",
                  folder,
                  needed - managers.missing(approval),
                  follows ? "; add --propose" : FOUNDERS_HINT));
    }
    command.submit(proxy, approval);
    return true;
  }

  private static String propose(Path folder, ManagerCommand command, int needed)
      throws IOException {
    try {
      return OwnerConnection.propose(
          new GroupFolder(folder).directory(),
          true,
          new Bytes(command.statement()),
          needed,
          PROPOSAL_SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the proposal was interrupted", e);
    }
  }

  /** Scripts rely on exit code 2 of {@code kv} and {@code map}, and on 1 of all other commands. */
  private static CommandFailure unapproved(ManagerCommand command, String sentence)
      throws IOException {
    if (command instanceof StateQuotaCommand) {
      throw new IOException(sentence);
    }
    return new CommandFailure(sentence);
  }
}
