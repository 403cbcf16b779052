package dev.lockstep.cli.keys;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.config.ManagerFiles;
import dev.lockstep.crypto.SigningPublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep manager-keygen} command. */
@Command(
    name = "manager-keygen",
    description = {
      "Create a manager key in DIR/manager-NAME.",
      "Give its public.yaml to 'view set-managers', 'view replace-manager' or 'restore --managers'."
    },
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class ManagerKeygenCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder in which it will approve changes.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "NAME", description = "A name for the key.")
  private String name;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ManagerKeygenCommand() {}

  @Override
  public Integer call() throws IOException {
    Path file = ManagerFiles.generate(directory, name);
    spec.commandLine()
        .getOut()
        .printf(
            "The key is in %s/, and its public half in %s: manager-key %s%n",
            file.getParent(), file, new SigningPublicKey(ManagerFiles.publicKey(file.toString())))
        .flush();
    return 0;
  }
}
