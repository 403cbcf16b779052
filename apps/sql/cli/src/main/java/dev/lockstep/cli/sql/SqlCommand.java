package dev.lockstep.cli.sql;

import dev.lockstep.cli.DownCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql} command. */
@Command(
    name = "sql",
    description = "Byzantine fault-tolerant SQL databases.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SqlInitCommand.class,
      SqlUpCommand.class,
      SqlShellCommand.class,
      SqlServeCommand.class,
      SqlImportCommand.class,
      SqlExportCommand.class,
      SqlStatusCommand.class,
      SqlVerifyCommand.class,
      DownCommand.class,
      SqlReplicaCommand.class,
      SqlSkipCommand.class,
      SqlRaiseSequencesCommand.class,
      SqlBenchCommand.class,
      SqlEvaluateCommand.class
    })
public final class SqlCommand implements Runnable {
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }
}
