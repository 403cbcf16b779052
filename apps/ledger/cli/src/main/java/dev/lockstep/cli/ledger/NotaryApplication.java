package dev.lockstep.cli.ledger;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.http.Route;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep notary}. The ledger's extension runs its groups. */
@NullMarked
public final class NotaryApplication implements Application {
  /** The parameter that makes a group with a ledger a notary. */
  static final String PARAMETER = "lockstep.notary";

  /** Called by {@link java.util.ServiceLoader}. */
  public NotaryApplication() {}

  @Override
  public String name() {
    return "notary";
  }

  @Override
  public Class<?> command() {
    return NotaryCommand.class;
  }

  @Override
  public List<Route> routes(ServedGroup group) {
    return group.parameters().containsKey(PARAMETER)
        ? NotaryRoutes.of(group.proxy().orElseThrow())
        : List.of();
  }
}
