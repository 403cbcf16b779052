package dev.lockstep.storage;

import dev.lockstep.protocol.port.Divergence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a {@link Divergence} in a data directory, as the names of empty files such as {@code
 * diverged-state-17}. So there is no content that a crash could tear.
 */
@NullMarked
public final class DivergenceMarks {
  private static final Pattern NAME = Pattern.compile("diverged-(replies|state)-([0-9]{1,18})");

  private DivergenceMarks() {}

  /** All that was recorded in an existing directory. */
  public static Divergence read(Path directory) throws IOException {
    Divergence all = Divergence.NONE;
    for (String name : Disk.SYSTEM.list(directory)) {
      Matcher mark = NAME.matcher(name);
      if (mark.matches()) {
        long instance = Long.parseLong(mark.group(2));
        all =
            all.and(
                mark.group(1).equals("state")
                    ? new Divergence(0, instance)
                    : new Divergence(instance, 0));
      }
    }
    return all;
  }

  /** Durably replaces what was recorded. */
  public static void write(Path directory, Divergence found) throws IOException {
    List<String> names =
        Stream.of("diverged-replies-" + found.replies(), "diverged-state-" + found.state())
            .filter(name -> !name.endsWith("-0"))
            .toList();
    for (String name : names) {
      Files.write(directory.resolve(name), new byte[0]);
    }
    Disk.SYSTEM.syncDirectory(directory);
    for (String name : Disk.SYSTEM.list(directory)) {
      if (NAME.matcher(name).matches() && !names.contains(name)) {
        Files.delete(directory.resolve(name));
      }
    }
  }
}
