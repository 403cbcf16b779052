package dev.lockstep.cli.options;

import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.storage.rolling.DiskIndexes;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The values of {@code --store}. */
@NullMarked
public enum StoreKind {
  HEAP,
  DISK;

  /**
   * Checks that a group under these rules can keep its store on disk, and that this machine can.
   *
   * @param remedy how the command gets rules version 2
   * @throws IOException with one sentence if not
   */
  public static void requireDisk(int rulesVersion, String remedy, Path cluster) throws IOException {
    if (rulesVersion == RulesVersion.FIRST) {
      throw new IOException("--store disk needs rules version 2; " + remedy);
    }
    DiskIndexes.find().requireUsable(cluster);
  }
}
