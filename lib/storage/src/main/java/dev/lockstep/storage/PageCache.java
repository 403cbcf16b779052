package dev.lockstep.storage;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes files out of Linux's page cache. A log is written once and seldom read, so it would fill
 * the cache, and reclaiming gigabytes at once can stall every sync on the machine.
 *
 * <p>This is only advice to the kernel. It loses no data, and does nothing where the native library
 * does not load.
 */
@NullMarked
final class PageCache {
  // The values on x86-64 and ARM64.
  private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
  private static final int DONT_NEED = 4;

  private static final @Nullable Calls CALLS = load();

  private PageCache() {}

  private static @Nullable Calls load() {
    try {
      // JNA would log a stack trace if it found no place to unpack its library.
      return Files.isWritable(Path.of(System.getProperty("java.io.tmpdir")))
          ? Calls.loadOrNull()
          : null;
    } catch (LinkageError | RuntimeException unavailable) {
      return null;
    }
  }

  /** Drops the file's pages that are already on the disk. */
  static void evict(Path file) {
    if (CALLS != null && file.getFileSystem().equals(FileSystems.getDefault())) {
      CALLS.evict(file);
    }
  }

  /** A class of its own, so that the outer one links without JNA. */
  private static final class Calls {
    private final NativeLibrary libc = NativeLibrary.getInstance(Platform.C_LIBRARY_NAME);
    private final Function open = libc.getFunction("open");
    private final Function advise = libc.getFunction("posix_fadvise");
    private final Function close = libc.getFunction("close");

    static @Nullable Calls loadOrNull() {
      boolean isKnown =
          Platform.isLinux() && Platform.is64Bit() && (Platform.isIntel() || Platform.isARM());
      return isKnown ? new Calls() : null;
    }

    void evict(Path file) {
      int descriptor = open.invokeInt(new Object[] {file.toString(), READ_ONLY_CLOSE_ON_EXEC});
      if (descriptor >= 0) {
        advise.invokeInt(new Object[] {descriptor, 0L, 0L, DONT_NEED});
        close.invokeInt(new Object[] {descriptor});
      }
    }
  }
}
