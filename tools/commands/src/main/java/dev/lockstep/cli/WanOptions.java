package dev.lockstep.cli;

import dev.lockstep.cli.input.MatrixFile;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.network.EmulatedWan;
import dev.lockstep.protocol.view.SiteMatrix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The picocli mixin with which an {@code up} command emulates distances. */
@NullMarked
public final class WanOptions {
  @Option(
      names = "--wan",
      paramLabel = "FILE",
      description =
          "Emulate distances until 'down': a CSV matrix of round trips in ms, or ec2 for five built-in regions.")
  private @Nullable String file;

  @Option(
      names = "--sites",
      paramLabel = "SITE",
      split = ",",
      description = "With --wan: the sites of replicas 0, 1, ... (default: the matrix's order).")
  private List<String> sites = new ArrayList<>();

  /**
   * Records the distances in the cluster's folder, where the launcher of each process finds them.
   */
  public void apply(CommandSpec command, Path folder, List<ProcessSpec> processes)
      throws IOException {
    if (file != null) {
      SiteMatrix matrix = MatrixFile.read(command, file, sites, sites);
      List<Integer> positions = MatrixFile.positions(command, matrix, sites);
      for (ProcessSpec process : processes) {
        if (BackgroundProcesses.find(process).isPresent()) {
          throw new CommandFailure(
              process.name() + " is running; --wan needs all processes of the folder stopped");
        }
      }
      new EmulatedWan(matrix, positions).write(folder);
    } else if (!sites.isEmpty()) {
      throw new ParameterException(command.commandLine(), "--sites needs --wan");
    }
    if (EmulatedWan.readOrNull(folder) != null) {
      command
          .commandLine()
          .getOut()
          .printf(
              "Distances are emulated until 'down'. Place a client with %s=%s %s=NAME.%n",
              EmulatedWan.FOLDER, folder, EmulatedWan.SITE);
    }
  }

  /** Ends the emulation, after all processes of the folder have stopped. */
  static void end(Path folder) throws IOException {
    Files.deleteIfExists(folder.resolve(EmulatedWan.FILE));
  }
}
