package dev.lockstep.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.DurableFile;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/**
 * A folder beside {@code cluster.yaml} that exists while a restore runs, so that the same command
 * can finish it. Successors are made in it, and leave it only when {@code cluster.yaml} names them.
 */
@NullMarked
final class UnfinishedRestore {
  private static final String NOTE = "note";

  private final Path cluster;
  private final Path folder;

  UnfinishedRestore(Path cluster) {
    this.cluster = cluster;
    folder = cluster.resolve("restore-unfinished");
  }

  /** Whether this command has made the generation, or begun to join it, and did not end. */
  boolean isOf(ClusterConfig generation, Digest command) throws IOException {
    return note().equals(line(generation.configurationDigest()) + line(command));
  }

  /** Returns the empty folder. Successors that the present generation names are not lost. */
  Path begin(ClusterConfig present) throws IOException {
    if (note().startsWith(line(present.configurationDigest()))) {
      releaseSuccessors();
    }
    end();
    ClusterDirectory.createPrivate(folder);
    DurableMove.syncFolder(cluster);
    return folder;
  }

  /** Before {@code cluster.yaml} names the generation. */
  void record(ClusterConfig generation, Digest command) throws IOException {
    DurableFile.write(folder.resolve(NOTE), line(generation.configurationDigest()) + line(command));
  }

  /** After {@code cluster.yaml} names the generation. */
  void releaseSuccessors() throws IOException {
    try (DirectoryStream<Path> made = Files.newDirectoryStream(folder, Files::isDirectory)) {
      for (Path each : made) {
        if (RestoreTarget.isRunByRoot()) {
          FolderTrees.give(each, Files.getOwner(cluster));
        }
        DurableMove.replace(each, cluster.resolve(each.getFileName()));
      }
    }
  }

  void end() throws IOException {
    if (Files.exists(folder)) {
      FolderTrees.delete(folder);
      DurableMove.syncFolder(cluster);
    }
  }

  private String note() throws IOException {
    Path file = folder.resolve(NOTE);
    return Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
  }

  private static String line(Digest digest) {
    return HexFormat.of().formatHex(new Encoder().digest(digest).toByteArray()) + "\n";
  }
}
