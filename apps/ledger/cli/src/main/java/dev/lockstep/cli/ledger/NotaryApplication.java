package dev.lockstep.cli.ledger;

import dev.lockstep.cli.Application;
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
}
