package dev.lockstep.benchmarks;

import dev.lockstep.report.ProcessUsage;

/**
 * What processes use.
 *
 * @deprecated use {@link ProcessUsage}
 */
@Deprecated
public final class Usage {
  private Usage() {}

  /** See {@link ProcessUsage#cpuNanos}. */
  public static long cpuNanos(ProcessHandle process) {
    return ProcessUsage.cpuNanos(process);
  }

  /** See {@link ProcessUsage#compilerNanos}. */
  public static long compilerNanos(ProcessHandle process) {
    return ProcessUsage.compilerNanos(process);
  }

  /** See {@link ProcessUsage#residentBytes}. */
  public static long residentBytes(ProcessHandle process) {
    return ProcessUsage.residentBytes(process);
  }
}
