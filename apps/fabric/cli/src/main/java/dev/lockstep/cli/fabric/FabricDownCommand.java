package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.cluster.ApplicationDownCommand;
import picocli.CommandLine.Command;

/** The {@code lockstep fabric down} command. */
@Command(
    name = "down",
    description = {
      "Stop the nodes and frontends that 'lockstep fabric up' started.",
      "A process that does not stop in time is killed, which loses no data."
          + " Other processes are left alone: the exit code is 1 if a node is running"
          + " that 'up' did not start."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricDownCommand extends ApplicationDownCommand {
  /** Made by picocli. */
  FabricDownCommand() {
    super(new FabricApplication(), 15);
  }
}
