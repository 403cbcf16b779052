package dev.lockstep.cli.view;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.Pem;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code lockstep view revoke} command. */
@Command(
    name = "revoke",
    description = {
      "Revoke clients at all replicas: from the next view on, they can neither"
          + " connect nor have commands executed.",
      "A new certificate with a new key is a different client. If an authority's"
          + " key was stolen, revoke the authority; its clients can then no longer"
          + " connect."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewRevokeCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "CLIENT",
      arity = "0..*",
      description =
          "Names, if DIR/client-NAME is here, or identities as logs show them, like"
              + " c12ab-34cd.")
  private @Nullable List<String> clients;

  @Option(
      names = "--authority",
      paramLabel = "FILE",
      description = "The certificate of an authority, in PEM.")
  private @Nullable Path authority;

  @ParentCommand private ViewCommand view;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ViewRevokeCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Bytes> identities = new ArrayList<>();
    for (String client : clients == null ? List.<String>of() : clients) {
      identities.add(view.directory().clientId(client).bytes());
    }
    if (authority != null) {
      identities.add(ClusterTrust.identity(certificate(authority)).bytes());
      ClusterConfig cluster = view.directory().cluster();
      if (cluster.view().requestsAreSigned()
          && cluster.clientAuthorities().equals(List.of(certificate(authority)))) {
        throw new CommandFailure(
            "this is the only authority, so nobody could connect; first add one with 'lockstep client-authority'");
      }
    }
    if (identities.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "name a client, or give --authority");
    }
    try (GroupSession group = view.open()) {
      group.change(now -> {
        for (Bytes identity : identities) {
          now = now.withRevoked(identity);
        }
        return now;
      });
      return 0;
    }
  }

  private static X509Certificate certificate(Path file) throws IOException {
    try {
      return Pem.certificate(Files.readString(file));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }
}
