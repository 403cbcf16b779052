package dev.lockstep.cli.keys;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.config.ClusterDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep replica-tls-key} command. */
@Command(
    name = "replica-tls-key",
    description = {
      "Replace a replica's TLS key, and its pin in DIR/cluster.yaml.",
      "The other replicas accept the key after a restart with the new"
          + " cluster.yaml. The signing key cannot change, because its signatures are"
          + " in all logs."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ReplicaTlsKeyCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Parameters(index = "1", paramLabel = "ID", description = "The number of the replica.")
  private int id;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ReplicaTlsKeyCommand() {}

  @Override
  public Integer call() throws IOException {
    ClusterDirectory cluster = folder.open();
    cluster.renewTlsKey(id);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "Replica %d has a new TLS key. Copy %s to all machines, restart half of the others one after the"
            + " other, this one together with the next, and then the rest.%n",
        id, cluster.clusterFile());
    out.flush();
    return 0;
  }
}
