package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.folder.FabricFolder.RunningNode;
import dev.lockstep.fabric.folder.Processes;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.fabric.node.RetiredNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric node} command. */
@Command(
    name = "node",
    description = {
      "Run one ordering node, and its frontend if it has one, until it is"
          + " stopped (Ctrl-C, SIGTERM).",
      "Prints a line that begins with 'ready' when it runs, and one more when"
          + " its frontend has caught up and serves. The exit code is 1 if the node"
          + " stopped by itself, and 2 for bad input. A node that is removed erases"
          + " its replica's signing key and exits with 0; started again, it exits with"
          + " 4."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricNodeCommand implements Callable<Integer> {
  /** A code of its own, so that a supervisor can be told not to try again. */
  private static final int RETIRED = 4;

  /** How long a removed node tells clients where the group is now. */
  private static final int GRACE_SECONDS = 10;

  @Parameters(paramLabel = "DIR", description = "The folder of the node, like orderer/replica-0.")
  private Path directory;

  @Option(
      names = "--blocks-only",
      description =
          "For a node that was removed: serve its stored blocks to frontends that lack its signatures.")
  private boolean blocksOnly;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricNodeCommand() {}

  @Override
  public Integer call() throws IOException {
    Running.logAsServer();
    PrintWriter out = spec.commandLine().getOut();
    ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(directory);
    if (replica.isRetired()) {
      replica.retire(); // it may have been stopped before the key was erased
    }
    if (blocksOnly) {
      return serveBlocks(replica.settings().id(), out);
    }
    if (replica.isRetired()) {
      PrintWriter err = spec.commandLine().getErr();
      err.printf(
          "lockstep: node %d was removed from the service and cannot run again.%n",
          replica.settings().id());
      err.flush();
      return RETIRED;
    }
    RunningNode running = Processes.startNode(directory, Running.environment());
    out.printf("ready: node %d%n", running.node().replica().id());
    out.flush();
    CompletableFuture<String> failed = running.node().whenFailed();
    if (running.frontend().isPresent()) {
      Frontend frontend = running.frontend().get();
      FabricFrontendCommand.serveWhenCaughtUp(frontend, failed, out);
      failed = failed.applyToEither(frontend.whenFailed(), reason -> reason);
    }
    CompletableFuture<Void> retired =
        running
            .node()
            .replica()
            .whenRetired()
            .thenRun(() -> retire(replica))
            .thenRunAsync(
                () -> {}, CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS));
    failed =
        failed.applyToEither(
            retired.handle((done, e) -> e == null ? Running.RETIRED : e.getMessage()),
            reason -> reason);
    return Running.untilTheEnd(
        "node " + running.node().replica().id(),
        () -> {
          running.node().replica().handOver();
          running.close();
        },
        failed,
        spec.commandLine().getErr());
  }

  private int serveBlocks(int id, PrintWriter out) throws IOException {
    RetiredNode node = Processes.startRetired(directory);
    out.printf("ready: retired node %d serves its blocks%n", id);
    out.flush();
    return Running.untilTheEnd(
        "node " + id, node::close, new CompletableFuture<>(), spec.commandLine().getErr());
  }

  private static void retire(ReplicaDirectory replica) {
    try {
      replica.retire();
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException("it was removed, but its signing-key.pem could not be erased: " + e, e));
    }
  }
}
