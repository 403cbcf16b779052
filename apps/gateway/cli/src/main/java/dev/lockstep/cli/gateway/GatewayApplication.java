package dev.lockstep.cli.gateway;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.web.GroupPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Registers the commands {@code gateway}, {@code console}, {@code call} and {@code quota}. */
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

  @Override
  public List<String> names() {
    return List.of(name(), "console", "call", "quota");
  }

  @Override
  public Class<?> command(String name) {
    return switch (name) {
      case "console" -> ConsoleCommand.class;
      case "call" -> CallCommand.class;
      case "quota" -> TypedQuotaCommand.class;
      default -> command();
    };
  }

  @Override
  public Optional<GroupPage> page(Path clusterFolder) throws IOException {
    return Optional.of(new ConsolePage(clusterFolder, 0, Map.of(), Map.of()));
  }
}
