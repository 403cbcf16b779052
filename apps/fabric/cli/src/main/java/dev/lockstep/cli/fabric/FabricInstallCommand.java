package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.PublicFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric install} command. */
@NullMarked
@Command(
    name = "install",
    description = {
      "Take the service's public files into a folder that 'fabric keygen' made.",
      "Prints their fingerprint. Founders should compare it before they start their nodes."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricInstallCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Parameters(
      index = "1",
      paramLabel = "PUBLIC",
      description = "The folder that 'fabric init --join' or 'fabric invite' wrote.")
  private Path from;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    List<Path> kept = PublicFiles.install(directory, from);
    FabricFolder folder = FabricFolder.open(directory);
    PrintWriter out = spec.commandLine().getOut();
    kept.forEach(
        copy -> out.printf("WARNING: a different file was replaced, and is kept as %s.%n", copy));
    folder
        .file()
        .nodes()
        .forEach(
            node -> out.printf("node %d: %s, at %s%n", node.id(), node.mspId(), node.blocks()));
    out.printf(
        "Fingerprint: %s%nStart with 'lockstep fabric up %s'.%n",
        PublicFiles.fingerprint(folder), directory);
    out.flush();
    return 0;
  }
}
