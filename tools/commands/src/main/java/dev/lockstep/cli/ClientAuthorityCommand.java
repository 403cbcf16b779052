package dev.lockstep.cli;

import dev.lockstep.config.ClusterDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep client-authority} command. */
@Command(
    name = "client-authority",
    description = {
      "Make a new client authority, beside the one before.",
      "Its certificate is added to DIR/cluster.yaml. When all replicas have this file and were"
          + " restarted, one after the other, clients of both are let in. With --only the others are"
          + " removed from the file: after that, in the same way, their clients are shut out."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class ClientAuthorityCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(names = "--only", description = "Make none; remove all but the newest.")
  private boolean only;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ClientAuthorityCommand() {}

  @Override
  public Integer call() throws IOException {
    ClusterDirectory cluster = folder.open();
    PrintWriter out = spec.commandLine().getOut();
    if (only) {
      cluster.endOtherAuthorities();
    } else {
      Path before = cluster.renewAuthority();
      out.printf(
          "The new authority is in %s/, the one before in %s/.%n",
          before.resolveSibling("authority"), before);
    }
    out.printf(
        "Copy %s to all machines, and restart the replicas one after the other.%n",
        cluster.clusterFile());
    out.flush();
    return 0;
  }
}
