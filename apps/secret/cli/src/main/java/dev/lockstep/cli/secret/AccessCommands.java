package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands about who may read a secret, and who has. */
@NullMarked
final class AccessCommands {
  private AccessCommands() {}

  @Command(name = "grant", description = "Let a client read a secret.")
  static final class Grant extends StoreCommand.Named {
    @Parameters(index = "2", paramLabel = "CLIENT", description = ClientNames.HELP)
    private String client;

    @Option(
        names = "--owner",
        description = "It may also write, reshare, delete, grant and revoke.")
    private boolean owner;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      secrets.grant(name, ClientNames.identity(directory(), client), owner);
      out.println(client + (owner ? " owns " : " may read ") + name + ".");
    }
  }

  @Command(name = "revoke", description = "Take a secret from a reader or an owner.")
  static final class Revoke extends StoreCommand.Named {
    @Parameters(index = "2", paramLabel = "CLIENT", description = ClientNames.HELP)
    private String client;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      secrets.revoke(name, ClientNames.identity(directory(), client));
      out.println(client + " may no longer read " + name + ". If it has, change the value.");
    }
  }

  @Command(
      name = "list",
      description = "List all secrets with their owners and readers. Needs the right list.")
  static final class ListAll extends StoreCommand {
    @Option(names = "--json", description = JSON)
    private boolean json;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) {
      List<Shown.Secret> all = Shown.secrets(secrets, proxy);
      if (json) {
        Json.print(out, Map.of("secrets", all));
        return;
      }
      for (Shown.Secret each : all) {
        out.printf(
            "%s: version %d, %d bytes, owned by %s%s%n",
            each.name(),
            each.version(),
            each.bytes(),
            String.join(" ", each.owners()),
            each.readers().isEmpty() ? "" : ", read by " + String.join(" ", each.readers()));
      }
    }
  }

  @Command(
      name = "history",
      description =
          "Show who wrote, read, granted and revoked a secret. Needs any right on its name.")
  static final class History extends StoreCommand.Named {
    @Option(names = "--json", description = JSON)
    private boolean json;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) {
      List<Shown.HistoryEntry> all = Shown.history(secrets, name);
      if (json) {
        Json.print(out, Map.of("events", all));
        return;
      }
      for (Shown.HistoryEntry each : all) {
        out.printf(
            "%s  version %d  %s  %s%s%s%n",
            each.time(),
            each.version(),
            each.client(),
            each.action(),
            each.subject().equals(each.client()) ? "" : " " + each.subject(),
            each.count() == 1 ? "" : " " + each.count() + " times, last at " + each.last());
      }
    }
  }
}
