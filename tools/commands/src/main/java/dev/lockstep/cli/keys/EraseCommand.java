package dev.lockstep.cli.keys;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.config.KeyRing;
import dev.lockstep.config.KeyRingBackups;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep erase} command. */
@Command(
    name = "erase",
    description = {
      "Destroy the key of a subject, such as a customer. This cannot be undone.",
      "Its sealed values are then unreadable in every replica, ledger and backup. It erases in the key ring and in that ring's backups, and needs no connection."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@NullMarked
public final class EraseCommand implements Callable<Integer> {
  @Mixin private KeyRingArgument folder;

  @Parameters(
      index = "1",
      paramLabel = "SUBJECT",
      description = "Exactly as its values were sealed.")
  private String subject;

  @Option(
      names = "--force",
      description = "Record the erasure even if the ring has no key for it, as after a restore.")
  private boolean force;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EraseCommand() {}

  @Override
  public Integer call() throws IOException {
    KeyRing ring = folder.existingRing();
    Bytes id = ring.idOf(subject);
    if (!force && !ring.knows(id)) {
      throw new CommandFailure(
          ring.folder()
              + " has no subject '"
              + subject
              + "', so nothing was erased; check its spelling");
    }
    List<Path> missed = KeyRingBackups.erase(ring, id);
    if (!missed.isEmpty()) {
      throw new CommandFailure(
          "'%s' is erased in the key ring, but not in the backups %s. Attach them and run this again, or take those that are destroyed out of %s"
              .formatted(subject, missed, ring.folder().resolve("backups")));
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
            "'%s' is erased in %s and in its backups (%d).%n",
            subject, ring.folder(), KeyRingBackups.of(ring).size())
        .flush();
    return 0;
  }
}
