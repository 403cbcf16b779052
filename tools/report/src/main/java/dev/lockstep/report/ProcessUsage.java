package dev.lockstep.report;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The CPU time and memory that processes use. */
@NullMarked
public final class ProcessUsage {
  /** The unit of times in /proc, on all machines in use. */
  private static final long TICK_NANOS = 10_000_000;

  /** Where a thread's stat has its time, counted after its name; the system's time is next. */
  private static final int USER_TICKS = 11;

  private ProcessUsage() {}

  /** CPU time of all threads of a process since its start, the system's time for it included. */
  public static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
  }

  /**
   * CPU time that the compilers of a Java virtual machine have taken; 0 where the system does not
   * say.
   */
  public static long compilerNanos(ProcessHandle process) {
    Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
    long ticks = 0;
    try (DirectoryStream<Path> each = Files.newDirectoryStream(threads)) {
      for (Path thread : each) {
        ticks += compilerTicks(thread);
      }
    } catch (IOException | DirectoryIteratorException e) {
      // No /proc here, or the process is gone.
      return 0;
    }
    return ticks * TICK_NANOS;
  }

  private static long compilerTicks(Path thread) {
    String stat;
    try {
      stat = Files.readString(thread.resolve("stat"));
    } catch (IOException e) {
      return 0; // it has just ended
    }
    int name = stat.indexOf('(') + 1;
    if (!stat.startsWith("C1 Comp", name) && !stat.startsWith("C2 Comp", name)) {
      return 0;
    }
    return ticks(stat, 2);
  }

  /**
   * CPU time of processes and all their descendants, also those that have exited; 0 without {@code
   * /proc}.
   */
  public static long treeCpuNanos(Collection<ProcessHandle> roots) {
    return roots.stream()
            .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
            .distinct()
            .mapToLong(ProcessUsage::ticksWithChildren)
            .sum()
        * TICK_NANOS;
  }

  private static long ticksWithChildren(ProcessHandle process) {
    try {
      return ticks(Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat")), 4);
    } catch (IOException e) {
      return 0; // it has exited, and its parent has its time now
    }
  }

  /** Sums the first of the fields utime, stime, cutime and cstime. */
  private static long ticks(String stat, int count) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return Arrays.stream(fields, USER_TICKS, USER_TICKS + count).mapToLong(Long::parseLong).sum();
  }

  /** Memory of a process that is really there; 0 where the system does not say. */
  public static long residentBytes(ProcessHandle process) {
    try (var lines = Files.lines(Path.of("/proc", Long.toString(process.pid()), "status"))) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .findFirst()
          .orElse(0L);
    } catch (IOException e) {
      // No /proc here.
      return 0;
    }
  }
}
