package dev.lockstep.config;

import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Gives {@code replica.yaml} and {@code public.yaml} the version of the group's rules as their
 * format version. The keys stay the same. Releases that do not know those rules refuse such a file
 * and say to use a newer release. Without the mark, they would run under the wrong rules.
 */
@NullMarked
public final class ReleaseMark {
  private static final String LINE =
      "version: %d  # needs a release that knows rules version %<d\n";

  private ReleaseMark() {}

  /**
   * Marks the settings in a replica's folder, and its public file if it has one. A mark never goes
   * back.
   */
  public static void addTo(Path replicaFolder, int rulesVersion) throws IOException {
    for (String name : List.of(ReplicaDirectory.FILE, ClusterDirectory.MEMBER_FILE)) {
      Path file = replicaFolder.resolve(name);
      if (Files.exists(file) && Math.max(RulesVersion.FIRST, version(file)) < rulesVersion) {
        String text = Files.readString(file).replaceFirst("(?m)^version:.*\\R?", "");
        // Before the first key, and so after any byte order mark or document marker.
        DurableFile.write(
            file,
            text.replaceFirst("(?m)^(\\uFEFF?)(?=[a-z])", "$1" + LINE.formatted(rulesVersion)));
      }
    }
  }

  /** The newest rules for which the file is marked; less than 2 if it has no mark. */
  public static int version(Path file) throws IOException {
    return YamlDocument.read(file, RulesVersion.NEWEST).path(YamlDocument.VERSION).asInt();
  }
}
