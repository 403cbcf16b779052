package dev.lockstep.cli.sql;

import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.cluster.ApplicationUpCommand;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The {@code lockstep sql up} command. */
@Command(
    name = "up",
    description = {
      "Start the replicas of a replicated database that are in this folder, with their databases.",
      "Waits until all of them are ready. Running replicas are left alone. Each"
          + " logs to replica.log in its folder. 'lockstep sql down DIR' stops them.",
      "A database of an earlier release is then migrated. Its files are kept in data-before-migration."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlUpCommand extends ApplicationUpCommand {
  @Mixin private WanOptions wan;

  @Option(
      names = "--replacements",
      paramLabel = "FILE",
      description =
          "For the migration of a database on H2: a YAML file with the statements for each object that PostgreSQL does not take as it is.")
  private Path replacementsFile;

  private Map<String, List<String>> replacements = Map.of();
  private CommandSpec command;
  private Path folder;

  /** Made by picocli. */
  SqlUpCommand() {
    super(SqlGroup.START_SECONDS);
  }

  @Override
  protected List<ProcessSpec> prepare(CommandSpec spec, Path directory) throws IOException {
    command = spec;
    folder = directory;
    if (replacementsFile != null) {
      replacements = SqlMigration.replacements(replacementsFile);
    }
    List<ProcessSpec> processes = new SqlApplication().processes(directory);
    wan.apply(spec, directory, processes);
    return processes;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int code = super.call();
    if (code == 0) {
      SqlMigration.afterStart(
          ClusterDirectory.open(folder), replacements, command.commandLine().getOut());
    }
    return code;
  }
}
