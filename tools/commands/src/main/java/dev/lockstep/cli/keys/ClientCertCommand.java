package dev.lockstep.cli.keys;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Organisations;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep client-cert} command. */
@Command(
    name = "client-cert",
    description = {
      "Create a client's key and certificate in DIR/client-NAME.",
      "Needs the key of the client authority, which 'lockstep init' put into"
          + " DIR/authority. The replicas need no change. With --csr the client"
          + " generates its own key. A client without a role may only ask for the status."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ClientCertCommand implements Callable<Integer> {
  private static final int MOST_DAYS = 36_500;

  @Mixin private ClusterArgument folder;

  @Parameters(index = "1", paramLabel = "NAME", description = "A name for the client.")
  private String name;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      split = ",",
      description =
          "admin, writer, reader, monitor, owner, or a role of your own. May be repeated (default: none; for --renew, those that it has).")
  private List<String> roles;

  @Option(
      names = "--organisation",
      paramLabel = "NAME",
      description = "Whose client it is, if DIR has the authorities of several.")
  private String organisation;

  @Option(
      names = "--csr",
      paramLabel = "FILE",
      description =
          "A certificate signing request for a P-256 key, in PEM. The client adds"
              + " its key to the new folder as key.pem.")
  private Path request;

  @Option(
      names = "--days",
      paramLabel = "N",
      converter = Quantities.Days.class,
      description =
          "Days until the certificate expires (default: 7300; for --renew, as many as before).")
  private Integer days;

  @Option(
      names = "--renew",
      description =
          "Give an existing client a new certificate. Its key, identity and roles stay, and --role"
              + " may name further ones with them. The name 'client' means the first client.")
  private boolean renew;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ClientCertCommand() {}

  @Override
  public Integer call() throws IOException {
    if (days != null && (days < 1 || days > MOST_DAYS)) {
      throw new ParameterException(
          spec.commandLine(), "--days is " + days + " but must be 1 to " + MOST_DAYS);
    }
    ClusterDirectory cluster = folder.open();
    Clients.Order order =
        new Clients.Order(name, days == null ? null : Duration.ofDays(days), roles, organisation);
    if (renew && request != null) {
      throw new ParameterException(
          spec.commandLine(),
          "--renew keeps the client's key, so it cannot be combined with --csr");
    }
    ClientCertificate issued =
        renew ? Clients.renew(cluster, order) : Clients.enrol(cluster, order, request);
    ClientId id = issued.id();
    UUID uuid = new UUID(id.high(), id.low());
    Instant end = issued.certificate().getNotAfter().toInstant();
    Path made = Clients.folder(cluster, name);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("name", name);
      summary.put("id", id.toString());
      summary.put("uuid", uuid.toString());
      summary.put("directory", made.toString());
      summary.put("roles", issued.roles());
      summary.put("expires", end.toString());
      Json.print(out, summary);
    } else {
      out.printf(
          "Client %s (%s) is in %s/%s.%n",
          name, id, made, request == null ? "" : "; its owner must add key.pem");
      out.printf("A service's MessageContext names it %s.%n", uuid);
      if (!issued.roles().isEmpty()) {
        out.printf("Its roles: %s.%n", String.join(", ", issued.roles()));
      } else if (Organisations.areIn(cluster.view())) {
        out.println(
            "It has no role, and so only the rights that access rules give to it or to everybody.");
      }
      out.printf("Its certificate expires at %s.%n", end);
      out.flush();
    }
    return 0;
  }
}
