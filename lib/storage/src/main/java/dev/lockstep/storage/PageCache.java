package dev.lockstep.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes files out of Linux's page cache. A log is written once and seldom read, so it would fill
 * the cache, and reclaiming gigabytes at once can stall every sync on the machine.
 *
 * <p>This is only advice to the kernel. It loses no data, and does nothing on other systems or
 * where the JVM denies native access.
 */
@NullMarked
final class PageCache {
  // The values on x86-64 and ARM64.
  private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
  private static final int DONT_NEED = 4;

  private static final @Nullable PageCache LINUX = link();

  private final MethodHandle open =
      function(
          "open",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private final MethodHandle advise =
      function(
          "posix_fadvise",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
  private final MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private PageCache() {}

  /** Drops the file's pages that are already on the disk. */
  static void evict(Path file) {
    if (LINUX != null && file.getFileSystem().equals(FileSystems.getDefault())) {
      LINUX.drop(file);
    }
  }

  private void drop(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          (int) open.invokeExact(arena.allocateFrom(file.toString()), READ_ONLY_CLOSE_ON_EXEC);
      if (descriptor >= 0) {
        advise.invoke(descriptor, 0L, 0L, DONT_NEED);
        close.invoke(descriptor);
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("a C function throws nothing", e);
    }
  }

  private static @Nullable PageCache link() {
    boolean isKnown =
        System.getProperty("os.name").equals("Linux")
            && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"));
    try {
      return isKnown ? new PageCache() : null;
    } catch (IllegalCallerException denied) {
      return null;
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }
}
