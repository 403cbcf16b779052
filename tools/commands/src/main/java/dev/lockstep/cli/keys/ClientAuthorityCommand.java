package dev.lockstep.cli.keys;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.config.ClusterDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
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
      "Add a new client authority, or drop the old ones.",
      "Its certificate is added to DIR/cluster.yaml. Copy that file to all"
          + " replicas and restart them one at a time; clients of both authorities can"
          + " then connect. Do the same after --only to lock out the clients of the"
          + " old authorities."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ClientAuthorityCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(
      names = "--only",
      description = "Remove all authorities but the newest, instead of adding one.")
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
          "The new authority is in %s/%s.%n",
          before.resolveSibling("authority"),
          Files.exists(before) ? ", the previous one in " + before + "/" : "");
    }
    out.printf(
        "Copy %s to all machines, and restart the replicas one after the other.%n",
        cluster.clusterFile());
    out.flush();
    return 0;
  }
}
