package dev.lockstep.sql.server.commit;

import dev.lockstep.config.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that an operator has told a replica to leave out, because no replica can execute
 * them. They are listed in a file in the replica's folder, one on each line.
 */
@NullMarked
public final class SkippedCommands {
  /** The name of the file. */
  public static final String FILE = "skipped-commands";

  private static final Pattern NAME = Pattern.compile("[0-9]{1,18}-[0-9a-f]{8}");

  private SkippedCommands() {}

  /** Whether a text has the form in which a replica's log names a command. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Those of a replica. */
  public static Set<String> read(Path replicaFolder) throws IOException {
    Path file = replicaFolder.resolve(FILE);
    Set<String> names = new TreeSet<>();
    String text =
        Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    for (String line : text.replace("\uFEFF", "").lines().map(String::strip).toList()) {
      if (isName(line)) {
        names.add(line);
      } else if (!line.isEmpty()) {
        throw new IOException(
            file + " must be UTF-8 text with one command on each line, such as 1234-0badf00d");
      }
    }
    return names;
  }

  /** Adds one for a replica, which takes effect at its next start. */
  public static void add(Path replicaFolder, String name) throws IOException {
    Set<String> names = read(replicaFolder);
    names.add(name);
    write(replicaFolder, names);
  }

  /** Makes the file in a folder, unless there are no commands. */
  public static void write(Path folder, Set<String> names) throws IOException {
    if (!names.isEmpty()) {
      DurableFile.write(
          Files.createDirectories(folder).resolve(FILE),
          String.join("\n", new TreeSet<>(names)) + "\n");
    }
  }

  /**
   * Those of a replica, if they include all that were skipped when its data was written. A backup
   * has that second list on one replica's word, so only the operator adds to the first.
   */
  public static Set<String> readFor(Path replicaFolder, Path serviceFolder) throws IOException {
    Set<String> names = read(replicaFolder);
    for (String name : read(serviceFolder)) {
      if (!names.contains(name)) {
        throw new IOException(
            "this replica's data was written with command %s skipped. Run 'lockstep sql skip DIR %1$s' on every machine, or remove it from %s if it must be executed"
                .formatted(name, serviceFolder.resolve(FILE)));
      }
    }
    return names;
  }
}
