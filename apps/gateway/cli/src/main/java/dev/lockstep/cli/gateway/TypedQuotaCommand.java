package dev.lockstep.cli.gateway;

import dev.lockstep.apps.gateway.Descriptions;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.managers.QuotaCommand;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.typed.TypedQuota;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep quota} command. */
@Command(
    name = "quota",
    description = "Print the size of a typed service's state and its quota, or set the quota.",
    versionProvider = BuildVersion.class)
@NullMarked
final class TypedQuotaCommand extends QuotaCommand {
  /** Made by picocli. */
  TypedQuotaCommand() {}

  @Override
  protected ServiceProxy connect() throws IOException {
    Quantities.callTimeout((int) timeout().toSeconds());
    return connect(ClientFolders.open(directory()));
  }

  /** Another service must not get the command, which may mean something to it. */
  @Override
  protected QuotaClient quota(ServiceProxy proxy) {
    try {
      if (Descriptions.ask(proxy).join().isEmpty()) {
        throw new CommandFailure(
            "The group runs no typed service; an application has its own command, such as 'lockstep kv quota'");
      }
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    QuotaClient client = new QuotaClient(proxy, TypedQuota.FORMAT);
    try {
      client.usage(); // brings the proxy to the current view
    } catch (ServiceException e) {
      requireRules(proxy);
      throw e;
    }
    requireRules(proxy);
    return client;
  }

  private void requireRules(ServiceProxy proxy) {
    if (proxy.view().rulesVersion() < TypedQuota.FIRST_RULES) {
      throw new CommandFailure(
          "A typed service has a quota from version %d of the group's rules on; run 'lockstep view upgrade-rules %s --to %1$d'"
              .formatted(TypedQuota.FIRST_RULES, directory()));
    }
  }
}
