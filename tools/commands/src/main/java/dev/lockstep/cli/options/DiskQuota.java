package dev.lockstep.cli.options;

import dev.lockstep.cli.Text;
import dev.lockstep.config.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The first state quota of a group with its store on disk. */
@NullMarked
public final class DiskQuota {
  /** Room for the segments and the index, for both again during a transfer, and for the log. */
  private static final int DISK_PER_QUOTA = 8;

  /** The same without the log. */
  private static final int DISK_PER_BYTE = 6;

  /** The log, the segments of the older checkpoint and the reserve take this much of any disk. */
  private static final long FIXED_BYTES = 2L << 30;

  private static final long MIN_QUOTA_BYTES = 32L << 20;
  private static final long MIN_DISK_BYTES = 1L << 30;

  /** A manifest names at most twice as much. */
  private static final long MAX_QUOTA_BYTES = 128L << 30;

  private DiskQuota() {}

  /**
   * The quota in bytes.
   *
   * @param disk the value of {@code --disk}, or null to share the free space at the folder among
   *     the replicas
   * @throws IllegalArgumentException with one sentence if the size is none or too small
   */
  public static long of(@Nullable String disk, Path folder, int replicas) throws IOException {
    long bytes =
        disk == null
            ? Math.max(MIN_DISK_BYTES, freeBytes(folder) / Math.max(1, replicas))
            : Units.SIZE.parse(disk).orElse(0L);
    if (bytes < MIN_DISK_BYTES) {
      throw new IllegalArgumentException(
          "--disk is '"
              + Text.printable(String.valueOf(disk))
              + "' but must be a size like 500GiB, at least 1GiB");
    }
    long onSmallDisk = Math.max(MIN_QUOTA_BYTES, (bytes - FIXED_BYTES) / DISK_PER_BYTE);
    return Math.min(MAX_QUOTA_BYTES, Math.min(onSmallDisk, bytes / DISK_PER_QUOTA) >> 20 << 20);
  }

  private static long freeBytes(Path folder) throws IOException {
    Path existing = folder.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return Files.getFileStore(existing).getUsableSpace();
  }
}
