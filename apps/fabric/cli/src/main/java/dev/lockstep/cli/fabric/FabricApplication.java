package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
  public Optional<GroupExtension> extensionIn(Path folder) throws IOException {
    return owns(folder) ? Optional.of(new FabricGroup()) : Optional.empty();
  }

  private static boolean owns(Path folder) throws IOException {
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
}
