package dev.lockstep.cli.keys;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.crypto.Passphrases;
import dev.lockstep.crypto.Terminals;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep passphrase} command. */
@Command(
    name = "passphrase",
    description = {
      "Set, change or remove the passphrase of a manager's key or the client authority's.",
      "Commands ask for it on the terminal, or read the file that LOCKSTEP_PASSPHRASE_FILE names."
    },
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class PassphraseCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The key, like c/manager/key.pem.")
  private Path file;

  @Option(
      names = "--new-passphrase-file",
      paramLabel = "FILE",
      description = "Holds the new passphrase (default: ask on the terminal).")
  private @Nullable Path source;

  @Option(names = "--remove", description = "Store the key unencrypted.")
  private boolean remove;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  PassphraseCommand() {}

  @Override
  public Integer call() throws IOException {
    if (remove && source != null) {
      throw new IOException("--remove cannot be combined with --new-passphrase-file");
    } else if (!remove
        && Stream.of("replica.yaml", "client.yaml")
            .map(file::resolveSibling)
            .anyMatch(Files::exists)) {
      throw new IOException(
          file + " cannot have a passphrase, because replicas and clients run unattended");
    }
    Passphrases.change(file, remove ? null : source == null ? typed() : onlyLineOf(source));
    spec.commandLine()
        .getOut()
        .printf(
            remove
                ? "%s is not encrypted.%n"
                : "%s is encrypted. Earlier copies of it are not changed.%n",
            file)
        .flush();
    return 0;
  }

  private static char[] onlyLineOf(Path source) throws IOException {
    List<char[]> lines = Passphrases.read(source);
    if (lines.size() > 1) {
      throw new IOException(source + " must hold one line");
    }
    return lines.get(0);
  }

  private static char[] typed() throws IOException {
    Console console = Terminals.console();
    char[] first = console == null ? null : console.readPassword("New passphrase: ");
    if (console == null || first == null || first.length == 0) {
      throw new IOException("type a passphrase on a terminal, or give --new-passphrase-file");
    } else if (!Arrays.equals(first, console.readPassword("The same again: "))) {
      throw new IOException("the two passphrases differ; nothing was changed");
    }
    return first;
  }
}
