package dev.lockstep.cli.cluster;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Adapts an application that uses the deprecated {@link Application#owns}. */
@NullMarked
public record OwnedFolder(Application application) implements GroupExtension {
  @Override
  @SuppressWarnings("deprecation")
  public void checkCommand(Application.CoreCommand command, Path folder) throws IOException {
    application.checkUse(command, folder);
  }

  @Override
  public boolean canRepair() {
    return false;
  }

  @Override
  public boolean canMoveToDisk() {
    return false;
  }

  /** How a new member is started, if not by {@code lockstep replica}. */
  @SuppressWarnings("deprecation")
  public Optional<Function<ReplicaDirectory, ReplicaProcesses.Command>> replicaCommand() {
    return application.replicaCommand();
  }
}
