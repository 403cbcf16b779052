package dev.lockstep.cli.managers;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Units;
import dev.lockstep.services.command.QuotaClient;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** Sets the state quota of a service. */
@NullMarked
public record StateQuotaCommand(QuotaClient.Change change) implements ManagerCommand {
  /** The change from the group's present quota to this one. */
  public static StateQuotaCommand of(QuotaClient client, OptionalLong bytes) {
    return new StateQuotaCommand(
        client.change(client.usage().map(QuotaClient.Usage::serial).orElse(0L), bytes));
  }

  @Override
  public byte[] statement() {
    return change.statement();
  }

  @Override
  public List<String> describe() {
    OptionalLong bytes = change.quotaBytes();
    return List.of(
        "state quota " + (bytes.isPresent() ? Units.SIZE.format(bytes.getAsLong()) : "none"));
  }

  @Override
  public void submit(ServiceProxy proxy, byte[] approval) {
    if (!new QuotaClient(proxy, change.format())
        .set(change.serial(), change.quotaBytes(), statement -> approval)) {
      throw new CommandFailure(
          "The group refused the quota: it or the managers have changed meanwhile");
    }
  }
}
