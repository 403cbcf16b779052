package dev.lockstep.cli.diversity;

import dev.lockstep.cli.Application;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep diversity}. */
@NullMarked
public final class DiversityApplication implements Application {
  /** Called by {@link java.util.ServiceLoader}. */
  public DiversityApplication() {}

  @Override
  public String name() {
    return "diversity";
  }

  @Override
  public Class<?> command() {
    return DiversityCommand.class;
  }
}
