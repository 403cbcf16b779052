package dev.lockstep.cli.sql;

import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.cluster.ApplicationUpCommand;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/** The {@code lockstep sql up} command. */
@Command(
    name = "up",
    description = {
      "Start the replicas of a replicated database that are in this folder, with their databases.",
      "Waits until all of them are ready. Running replicas are left alone. Each"
          + " logs to replica.log in its folder. 'lockstep sql down DIR' stops them."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlUpCommand extends ApplicationUpCommand {
  @Mixin private WanOptions wan;

  /** Made by picocli. */
  SqlUpCommand() {
    super(SqlGroup.START_SECONDS);
  }

  @Override
  protected List<ProcessSpec> prepare(CommandSpec spec, Path directory) throws IOException {
    List<ProcessSpec> processes = new SqlApplication().processes(directory);
    wan.apply(spec, directory, processes);
    return processes;
  }
}
