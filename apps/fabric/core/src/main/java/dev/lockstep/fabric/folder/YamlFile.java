package dev.lockstep.fabric.folder;

import dev.lockstep.config.YamlRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Reads the YAML files of an ordering service. */
final class YamlFile {
  private YamlFile() {}

  /**
   * Reads a file.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  static <T> T read(Path file, Class<T> type) throws IOException {
    return read(file, type, Map.of());
  }

  /** The same, with values for the top-level keys that files of earlier releases lack. */
  static <T> T read(Path file, Class<T> type, Map<String, ?> defaults) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no file " + file + "; 'lockstep fabric init' makes one");
    }
    return YamlRecords.read(file, type, defaults);
  }
}
