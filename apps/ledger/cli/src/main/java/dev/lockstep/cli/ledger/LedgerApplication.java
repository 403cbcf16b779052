package dev.lockstep.cli.ledger;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.http.Route;
import dev.lockstep.services.kv.KeyValueService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep ledger}, and the ledger of groups that {@code init --ledger} made. */
@NullMarked
public final class LedgerApplication implements Application {
  /** Called by {@link java.util.ServiceLoader}. */
  public LedgerApplication() {}

  @Override
  public String name() {
    return "ledger";
  }

  @Override
  public Class<?> command() {
    return LedgerCommand.class;
  }

  @Override
  public Optional<GroupExtension> extension(Map<String, String> parameters) {
    String version = parameters.get(GroupExtension.LEDGER);
    if (version != null && !version.equals("1")) {
      throw new IllegalArgumentException(
          GroupExtension.LEDGER + " is " + version + ", but this release knows only version 1");
    }
    return version == null ? Optional.empty() : Optional.of(new LedgerExtension(parameters));
  }

  @Override
  public List<Route> routes(ServedGroup group) {
    return group.parameters().containsKey(GroupExtension.LEDGER)
        ? LedgerRoutes.of(group.proxy().orElseThrow(), group.runs(KeyValueService.class))
        : List.of();
  }
}
