package dev.lockstep.fabric.folder;

import dev.lockstep.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the YAML files of an ordering service. */
final class YamlFile {
  private YamlFile() {}

  /**
   * Reads a file.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  static Section read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no file " + file + "; 'lockstep fabric init' makes one");
    }
    return Section.read(file);
  }
}
