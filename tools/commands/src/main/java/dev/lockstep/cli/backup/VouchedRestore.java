package dev.lockstep.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.DurableFile;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Domains;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A file in a cluster's folder, which says that its present generation began with a state that f+1
 * members stand for.
 */
@NullMarked
public final class VouchedRestore {
  public static final String FILE = "restore-vouched";

  private VouchedRestore() {}

  static void record(ClusterDirectory cluster) throws IOException {
    List<Domains.Restored> restores = cluster.cluster().restored();
    DurableFile.write(
        cluster.path().resolve(FILE),
        line(new Encoder().digest(restores.get(restores.size() - 1).id()).toByteArray()) + "\n");
  }

  /** Whether the file in this folder says so of the restore with this id. */
  public static boolean isRecorded(Path folder, byte[] generation) throws IOException {
    Path file = folder.resolve(FILE);
    return Files.isRegularFile(file)
        && Files.readString(file, ISO_8859_1).contains(line(generation));
  }

  private static String line(byte[] generation) {
    return "Members vouched for the state that began generation "
        + HexFormat.of().formatHex(generation);
  }
}
