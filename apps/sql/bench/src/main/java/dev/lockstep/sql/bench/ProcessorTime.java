package dev.lockstep.sql.bench;

import dev.lockstep.report.ProcessUsage;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The processor time of processes, this one included, and of all that these begin: user's and
 * system's. From {@code /proc}, where children that have ended are counted with their parents.
 */
public final class ProcessorTime {
  private final List<Long> processes;
  private double seconds;

  /**
   * @param processes by their numbers, beside this one
   */
  public ProcessorTime(List<Long> processes) {
    this.processes = List.copyOf(processes);
  }

  /** Waits for both times of {@link System#nanoTime()}, and measures between them. */
  public void measure(long fromNanos, long toNanos) {
    sleepUntil(fromNanos);
    double before = now();
    sleepUntil(toNanos);
    seconds = now() - before;
  }

  /** What was measured; 0 where there is no {@code /proc}. */
  public double seconds() {
    return seconds;
  }

  private static void sleepUntil(long nanos) {
    for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  private double now() {
    Stream<ProcessHandle> roots =
        Stream.concat(
            Stream.of(ProcessHandle.current()),
            processes.stream().flatMap(number -> ProcessHandle.of(number).stream()));
    return ProcessUsage.treeCpuNanos(roots.toList()) / 1e9;
  }
}
