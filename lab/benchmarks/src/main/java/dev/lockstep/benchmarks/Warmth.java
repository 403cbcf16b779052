package dev.lockstep.benchmarks;

import dev.lockstep.report.ProcessUsage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Whether processes are as fast as they get: a new Java virtual machine is ten times as slow as a
 * warm one, and is warm when its compilers have little left to do. Throughput does not show that,
 * since it goes up and down with whatever else the machine does.
 */
public final class Warmth {
  /** New processes must have been calm for so many looks. */
  private static final int LOOKS = 5;

  /** Part of the processor time that compilers may still take. */
  private static final double MOST_COMPILING = 0.05;

  private record Look(long compilerNanos, long cpuNanos) {}

  private final int looks;
  private final Deque<Look> latest = new ArrayDeque<>();

  /** Of processes that nobody has looked at yet. */
  public Warmth() {
    this(LOOKS);
  }

  /** Of processes that count as warm when they were calm for so many looks. */
  public Warmth(int looks) {
    this.looks = looks;
  }

  /** Looks at them again, once a second; returns whether they are warm. */
  public boolean look(List<ProcessHandle> processes) {
    return look(
        processes.stream().mapToLong(ProcessUsage::compilerNanos).sum(),
        processes.stream().mapToLong(ProcessUsage::cpuNanos).sum());
  }

  /**
   * Looks again, once a second. Both are of all processes together, since their start.
   *
   * @return whether they are warm
   */
  boolean look(long compilerNanos, long cpuNanos) {
    latest.addLast(new Look(compilerNanos, cpuNanos));
    if (latest.size() <= looks) {
      return false;
    }
    Look before = latest.removeFirst();
    return compilerNanos - before.compilerNanos <= MOST_COMPILING * (cpuNanos - before.cpuNanos);
  }
}
