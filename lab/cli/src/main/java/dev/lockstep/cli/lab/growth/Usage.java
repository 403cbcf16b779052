package dev.lockstep.cli.lab.growth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What processes have used up to a moment, from Linux's {@code /proc}. */
@NullMarked
final class Usage {
  private static final long TICK_NANOS = 10_000_000;

  /** By process. */
  private final Map<Long, Long> nanos = new HashMap<>();

  /** By thread. */
  private final Map<Path, Long> compilerNanos = new HashMap<>();

  private final long childNanos;
  private long residentKib;

  Usage(List<ProcessHandle> processes) throws IOException {
    for (ProcessHandle process : processes) {
      try {
        add(process.pid());
      } catch (IOException e) {
        if (process.isAlive()) {
          throw e;
        }
      }
    }
    childNanos = ticks(Path.of("/proc/self"), 13) * TICK_NANOS;
  }

  /** The sum of a user's and a system's time, counted from the field after the name. */
  private static long ticks(Path process, int field) throws IOException {
    String stat = Files.readString(process.resolve("stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return Long.parseLong(fields[field]) + Long.parseLong(fields[field + 1]);
  }

  private void add(long pid) throws IOException {
    Path process = Path.of("/proc", Long.toString(pid));
    nanos.put(pid, ticks(process, 11) * TICK_NANOS);
    for (String line : Files.readAllLines(process.resolve("status"))) {
      if (line.startsWith("VmRSS:") && pid != ProcessHandle.current().pid()) {
        residentKib = Math.max(residentKib, Long.parseLong(line.replaceAll("\\D", "")));
      }
    }
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      for (Path thread : threads.toList()) {
        try {
          if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
            compilerNanos.put(thread, ticks(thread, 11) * TICK_NANOS);
          }
        } catch (IOException e) {
          if (Files.exists(thread)) {
            throw e;
          }
        }
      }
    }
  }

  /**
   * The processor time without that of the compilers, and with that of commands that have ended.
   */
  long nanosSince(Usage before) {
    return growth(nanos, before.nanos)
        - growth(compilerNanos, before.compilerNanos)
        + childNanos
        - before.childNanos;
  }

  private static <K> long growth(Map<K, Long> now, Map<K, Long> before) {
    return now.entrySet().stream()
        .mapToLong(each -> each.getValue() - before.getOrDefault(each.getKey(), 0L))
        .sum();
  }

  /** Of the largest process but this one. */
  long residentMib() {
    return residentKib >> 10;
  }
}
