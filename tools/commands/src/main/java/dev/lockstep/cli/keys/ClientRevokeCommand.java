package dev.lockstep.cli.keys;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Organisations;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.launch.OwnerConnection;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep client-revoke} command. */
@Command(
    name = "client-revoke",
    description = {
      "Revoke a client of your organisation at all replicas.",
      "Needs the key of its authority, or a first client with the role owner, and no manager. In a"
          + " group without organisations it only adds a line to DIR/revoked-clients, of which each"
          + " replica's machine needs a copy."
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

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      description = "How long to wait for the group (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ClientRevokeCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Quantities.callTimeout(timeout);
    ClusterDirectory directory = folder.open();
    PrintWriter out = spec.commandLine().getOut();
    if (Organisations.areIn(directory.view())) {
      Bytes request = Clients.proofOfRequest(directory, client);
      String organisation = revokeInGroup(directory, request);
      out.printf(
          request.length() > 0
              ? "Client %s of %s is revoked at all replicas.%n"
              : "If %2$s has certified %1$s, that certificate is revoked at all replicas. Neither its signing request nor its key is here, so another organisation could certify the key again; the managers prevent that with 'lockstep view revoke'.%n",
          client,
          organisation);
    } else {
      out.printf(
          "Client %s is revoked in %s: copy this file to the machines of all replicas.%n",
          client, directory.revokeClient(client));
    }
    out.flush();
    return 0;
  }

  /** Returns the name of the organisation. */
  private String revokeInGroup(ClusterDirectory directory, Bytes request)
      throws IOException, InterruptedException {
    ClientId id = directory.clientId(client);
    ClientDirectory owner = Clients.asOwner(directory);
    String organisation =
        Clients.organisationOf(directory, owner.credentials().certified())
            .map(Organisation::name)
            .orElseThrow(() ->
                new IOException(
                    "the authority in "
                        + directory.path()
                        + " belongs to no organisation of the group"));
    Path named = Clients.folder(directory, client);
    if (Files.isDirectory(named)
        && Clients.organisationOf(directory, ClientCertificate.load(named))
            .filter(its -> !its.name().equals(organisation))
            .isPresent()) {
      throw new CommandFailure(
          client
              + " is no client of "
              + organisation
              + "; its own organisation revokes it, or the managers do with 'lockstep view revoke'");
    }
    try (OwnerConnection group = new OwnerConnection(owner, timeout)) {
      group.governance().revoke(id, request);
    }
    directory.noteRevoked(id, organisation, request.length() > 0);
    return organisation;
  }
}
