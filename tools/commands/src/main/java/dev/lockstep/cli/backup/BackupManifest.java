package dev.lockstep.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.input.FileHash;
import dev.lockstep.config.DurableFile;
import dev.lockstep.config.YamlDocument;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The file {@value #FILE} of a backup, which names its last instance and the SHA-256 of each file.
 *
 * @param isRecent whether it had reached the group when it was made; earlier releases do not say
 */
@NullMarked
record BackupManifest(long instance, String made, Optional<Boolean> isRecent) {
  static final String FILE = "backup.yaml";

  /** Version 1 has no other key, and the oldest backups have no such file. */
  private static final int VERSION = 2;

  /**
   * In the backup's cluster.yaml, so that a backup that lost this file cannot pass for an old one.
   */
  private static final String MARK =
      "# This copy belongs to a backup whose backup.yaml lists its files.\n";

  /** Completes a backup whose other files are written, and makes all of it durable. */
  static void write(Path backup, Path clusterFile, long instance, boolean isRecent)
      throws IOException {
    DurableFile.write(
        backup.resolve("cluster.yaml"), MARK + Files.readString(clusterFile).replace("\uFEFF", ""));
    StringBuilder text =
        new StringBuilder("# A backup of a Lockstep group, for 'lockstep restore'.\n");
    text.append(
        "version: %d\nmade: \"%s\"\nrecent: %b\nfiles:\n"
            .formatted(VERSION, Instant.now().truncatedTo(ChronoUnit.SECONDS), isRecent));
    try (Stream<Path> all = Files.walk(backup)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.force(true);
        }
        // A piece is named by its SHA-256, and its checkpoint lists it.
        if (Files.size(file) > 0 && !file.startsWith(Backup.pieces(backup))) {
          String name = backup.relativize(file).toString().replace(File.separatorChar, '/');
          text.append("  %s: \"%s\"\n".formatted(TextNode.valueOf(name), sha256(file)));
        }
      }
    }
    // Last, so that a list that was cut short is noticed.
    DurableFile.write(backup.resolve(FILE), text + "instance: " + instance + "\n");
  }

  /**
   * Reads the manifest and compares all files with it. Empty for a backup of an earlier release.
   */
  static Optional<BackupManifest> verify(Path backup) throws IOException {
    Path file = backup.resolve(FILE);
    JsonNode top =
        Files.exists(file) ? YamlDocument.read(file, VERSION) : MissingNode.getInstance();
    if (top.path(YamlDocument.VERSION).asInt() < VERSION) {
      if (Files.readString(backup.resolve("cluster.yaml"), ISO_8859_1).startsWith(MARK.strip())) {
        throw incomplete(backup, FILE + " is missing or damaged");
      }
      return Optional.empty();
    } else if (!top.path("instance").isIntegralNumber()) {
      throw incomplete(backup, FILE + " is cut short");
    }
    for (Map.Entry<String, JsonNode> each : top.path("files").properties()) {
      String name = each.getKey();
      if (!name.matches("[\\w-][\\w.-]*(/[\\w-][\\w.-]*)*")
          || !Files.isRegularFile(backup.resolve(name))) {
        throw incomplete(backup, Text.printable(name) + " is missing");
      } else if (!sha256(backup.resolve(name)).equals(each.getValue().asText())) {
        throw incomplete(backup, name + " is cut short or changed");
      }
    }
    return Optional.of(
        new BackupManifest(
            top.path("instance").asLong(),
            Text.printable(top.path("made").asText()),
            Optional.ofNullable(top.get("recent")).map(JsonNode::asBoolean)));
  }

  static IOException incomplete(Path backup, String reason) {
    return new IOException(
        backup + " is not a complete backup: " + reason + "; copy it again, or use another one");
  }

  private static String sha256(Path file) throws IOException {
    return HexFormat.of().formatHex(FileHash.sha256(file));
  }
}
