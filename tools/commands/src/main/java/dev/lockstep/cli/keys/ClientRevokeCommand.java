package dev.lockstep.cli.keys;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep client-revoke} command. */
@Command(
    name = "client-revoke",
    description = {
      "Revoke a client, so that replicas refuse its connections.",
      "Adds a line to DIR/revoked-clients. Replicas read that file every 5 s, so"
          + " no restart is needed. Each machine needs a copy beside its cluster.yaml."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ClientRevokeCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Parameters(
      index = "1",
      paramLabel = "CLIENT",
      description =
          "The name that 'client-cert' was given, if DIR/client-NAME is here; or the identity that"
              + " it printed, like c12ab-34cd.")
  private String client;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ClientRevokeCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "Client %s is revoked in %s: copy this file to the machines of all replicas.%n",
        client, folder.open().revokeClient(client));
    out.flush();
    return 0;
  }
}
