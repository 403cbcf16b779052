package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Application;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep fabric}. */
@NullMarked
public final class FabricApplication implements Application {
  /** Called by {@link java.util.ServiceLoader}. */
  public FabricApplication() {}

  @Override
  public String name() {
    return "fabric";
  }

  @Override
  public Class<?> command() {
    return FabricCommand.class;
  }

  @Override
  public boolean owns(Path folder) throws IOException {
    if (FabricFolder.isNode(folder)) {
      return true;
    }
    if (!Files.isDirectory(folder) || !Files.isReadable(folder)) {
      return false;
    }
    try (Stream<Path> children = Files.list(folder)) {
      return children
          .filter(child -> child.getFileName().toString().startsWith("replica-"))
          .anyMatch(FabricFolder::isNode);
    }
  }

  @Override
  public List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    return FabricProcesses.of(FabricFolder.open(clusterFolder));
  }

  @Override
  public void checkUse(CoreCommand command, Path folder) throws IOException {
    switch (command) {
      case UP, ROLL -> throw refusal(folder, "up");
      case DOWN -> throw refusal(folder, "down");
      case REPLICA ->
          throw new IOException(
              folder
                  + " is an ordering node's folder, and another service would corrupt its"
                  + " state; use 'lockstep fabric node' or 'lockstep fabric up'");
      default -> {
        // The nodes reject the commands of other services.
      }
    }
  }

  private static IOException refusal(Path folder, String instead) {
    return new IOException(
        "%s is an ordering service's folder; use 'lockstep fabric %s %s'"
            .formatted(folder, instead, folder));
  }
}
