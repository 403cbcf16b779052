package dev.lockstep.config;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The service that wrote a data folder, as {@value #FILE} in that folder records it. The replica's
 * folder has a copy, which outlasts the data.
 *
 * @param service the name of a built-in service, or a class name
 * @param classpath where that class is, as absolute paths in the platform's class path syntax;
 *     empty if Lockstep's own class path has it
 */
@NullMarked
public record ServiceRecord(String service, String classpath) {
  /** The name of the file in a data folder. */
  public static final String FILE = "service.yaml";

  private static final int VERSION = 1;

  /**
   * Reads the record of a data folder.
   *
   * @return empty if the folder is new, or was written by an older release or an embedded replica
   * @throws IOException with one sentence if the file is damaged or has an unknown version
   */
  public static Optional<ServiceRecord> read(Path data) throws IOException {
    Path file = data.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Section top = Section.read(file);
    int version = top.integer("version");
    if (version != VERSION) {
      throw new ConfigException(
          "%s has format version %d, but this program reads version %d; use the Lockstep that wrote it"
              .formatted(file, version, VERSION));
    }
    ServiceRecord found = new ServiceRecord(top.string("service"), top.string("classpath"));
    top.end();
    return Optional.of(found);
  }

  /** Writes the record durably. The data folder is created if it is missing. */
  public void write(Path data) throws IOException {
    if (!Files.exists(data)) {
      ClusterDirectory.createPrivate(data);
    }
    // A JSON string is a YAML string, whatever characters a path has.
    DurableFile.write(
        data.resolve(FILE),
        """
        # The service that this data belongs to. Written by 'lockstep replica'.
        version: %d
        service: %s
        classpath: %s
        """
            .formatted(VERSION, TextNode.valueOf(service), TextNode.valueOf(classpath)));
  }
}
