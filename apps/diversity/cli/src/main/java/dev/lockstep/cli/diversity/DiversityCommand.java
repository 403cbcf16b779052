package dev.lockstep.cli.diversity;

import dev.lockstep.cli.Main;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep diversity} command. */
@Command(
    name = "diversity",
    description = {
      "Keep replicas from sharing software flaws.",
      "Reads OSV, NVD 2.0 and CISA KEV files from a folder. It downloads nothing."
    },
    subcommands = {
      AssessCommand.class,
      PlanCommand.class,
      CheckCommand.class,
      RotateCommand.class,
      ReplayCommand.class
    },
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class DiversityCommand implements Runnable {
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  DiversityCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }
}
