package dev.lockstep.cli.keys;

import dev.lockstep.cli.access.AccessEditor;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.config.KeyRing;
import dev.lockstep.config.KeyRingBackups;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep keyring} command. */
@Command(
    name = "keyring",
    description = {
      "Manage your organisation's keys for sealed values.",
      "They are in DIR/keyring-ORGANISATION, which all of its clients and gateways share."
    },
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@NullMarked
public final class KeyringCommand implements Runnable {
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  KeyringCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }

  @Command(
      name = "new-key",
      description = {
        "Make a sealing key, and publish it with the managers' approval.",
        "The first one makes the key ring. Earlier keys stay in it, and open their values."
      },
      mixinStandardHelpOptions = true)
  int newKey(
      @Mixin KeyRingArgument folder,
      @Option(
              names = "--new-ring",
              description = "Begin a new key ring, because the old one and its backups are lost.")
          boolean isLost,
      @Mixin AccessEditor editor)
      throws IOException, InterruptedException {
    Organisation own = folder.organisation();
    KeyRing ring = folder.ring();
    if (!ring.exists() && own.sealingKey().length() > 0 && !isLost) {
      throw new IOException(
          own.name()
              + " has a key ring, but not in "
              + ring.folder()
              + "; share or restore it there, or give it up with --new-ring");
    }
    Bytes key = ring.newSealingKey();
    say(
        "The new sealing key is in "
            + ring.folder()
            + ". Back that up with 'lockstep keyring backup'.");
    editor.change(
        folder.cluster(),
        access ->
            access.with(
                access
                    .organisation(own.name())
                    .orElseThrow(
                        () -> new IllegalArgumentException(own.name() + " has left the group"))
                    .withSealingKey(key)));
    return 0;
  }

  @Command(
      name = "backup",
      description = {
        "Copy the key ring into a new folder, or bring such a copy up to date.",
        "The ring remembers the folder, and 'lockstep erase' erases there too."
      },
      mixinStandardHelpOptions = true)
  int backup(
      @Mixin KeyRingArgument folder,
      @Parameters(
              index = "1",
              paramLabel = "BACKUP",
              description = "A folder on another disk. It is as secret as the ring.")
          Path target)
      throws IOException {
    KeyRing ring = folder.existingRing();
    KeyRingBackups.backUp(ring, target);
    say(target + " has all keys and erasures of " + ring.folder() + ".");
    return 0;
  }

  @Command(
      name = "restore",
      description = {
        "Add the keys of backups to the key ring, or make it from them.",
        "A subject stays erased if the ring or any of its backups says so."
      },
      mixinStandardHelpOptions = true)
  int restore(
      @Mixin KeyRingArgument folder,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "BACKUP",
              description = "A folder that 'lockstep keyring backup' wrote.")
          List<Path> backups)
      throws IOException {
    KeyRing ring = folder.ring();
    List<Path> missing = KeyRingBackups.restore(ring, backups);
    say(ring.folder() + " is restored.");
    missing.forEach(each ->
        say(
            "WARNING: the backup "
                + each
                + " is not there or cannot be written. Restore it too, so that both have all erasures."));
    return 0;
  }
}
