package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.sql.server.commit.SkippedCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql skip} command. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
    name = "skip",
    description = {
      "Leave out a logged command that fails on every replica. What it did is lost.",
      "Stop all replicas, run this on every machine, and start them again."
    },
    mixinStandardHelpOptions = true)
public final class SqlSkipCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder of 'lockstep sql init', or of one replica.")
  private Path directory;

  @Parameters(
      index = "1",
      paramLabel = "COMMAND",
      description = "The command as the replicas' logs name it, such as 1234-0badf00d.")
  private String command;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlSkipCommand() {}

  @Override
  public Integer call() throws IOException {
    if (!SkippedCommands.isName(command)) {
      throw new ParameterException(
          spec.commandLine(),
          "'"
              + command
              + "' is not the name of a command; copy it from a replica's log, like 1234-0badf00d");
    }
    List<Path> replicas = replicaFolders();
    if (replicas.isEmpty()) {
      throw new CommandFailure(directory + " is not the folder of a replica, and holds none");
    }
    PrintWriter out = spec.commandLine().getOut();
    for (Path replica : replicas) {
      SkippedCommands.add(replica, command);
      out.println(replica + " skips command " + command + " from its next start on.");
    }
    out.flush();
    return 0;
  }

  private List<Path> replicaFolders() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> folders = Files.walk(directory, 1)) {
      return folders
          .filter(folder -> Files.isRegularFile(folder.resolve("replica.yaml")))
          .sorted()
          .toList();
    }
  }
}
