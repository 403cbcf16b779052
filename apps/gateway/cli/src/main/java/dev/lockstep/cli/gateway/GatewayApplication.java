package dev.lockstep.cli.gateway;

import dev.lockstep.cli.Application;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep gateway}. */
@NullMarked
public final class GatewayApplication implements Application {
  /** Called by {@link java.util.ServiceLoader}. */
  public GatewayApplication() {}

  @Override
  public String name() {
    return "gateway";
  }

  @Override
  public Class<?> command() {
    return GatewayCommand.class;
  }
}
