package dev.lockstep.config;

import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Marks {@code replica.yaml} and {@code public.yaml} with format version 2, which has the same keys
 * as version 1. Releases that do not know rules version 2 refuse such a file and say to use a newer
 * release. Without the mark, a group of only such replicas would run under the wrong rules.
 */
@NullMarked
public final class ReleaseMark {
  private static final String LINE = "version: 2  # needs a release that knows rules version 2\n";

  private ReleaseMark() {}

  /** Marks the settings in a replica's folder, and its public file if it has one. */
  public static void addTo(Path replicaFolder) throws IOException {
    for (String name : List.of(ReplicaDirectory.FILE, ClusterDirectory.MEMBER_FILE)) {
      Path file = replicaFolder.resolve(name);
      if (Files.exists(file) && !isIn(file)) {
        String text = Files.readString(file).replaceFirst("(?m)^version:.*\\R?", "");
        // Before the first key, and so after any byte order mark or document marker.
        DurableFile.write(file, text.replaceFirst("(?m)^(\\uFEFF?)(?=[a-z])", "$1" + LINE));
      }
    }
  }

  /** Whether the file is marked. */
  public static boolean isIn(Path file) throws IOException {
    return YamlDocument.read(file, RulesVersion.SECOND).path(YamlDocument.VERSION).asInt()
        == RulesVersion.SECOND;
  }
}
