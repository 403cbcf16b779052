package dev.lockstep.benchmarks.compare;

import dev.lockstep.benchmarks.Caller;
import dev.lockstep.report.ProcessUsage;
import java.io.IOException;
import java.util.List;

/** Replicas that run, to be loaded by the process that has started them. */
interface Group extends AutoCloseable {
  /**
   * What the replicas have used.
   *
   * @param cpuNanos of all of them, since their start
   * @param residentBytes of the largest
   */
  record Use(long cpuNanos, long residentBytes) {
    static Use of(List<ProcessHandle> replicas) {
      return new Use(
          replicas.stream().mapToLong(ProcessUsage::cpuNanos).sum(),
          replicas.stream().mapToLong(ProcessUsage::residentBytes).max().orElse(0));
    }
  }

  /** Clients that are connected. */
  interface Clients extends AutoCloseable {
    List<Caller> callers();

    @Override
    void close();
  }

  /** Connects the clients of a load. */
  Clients connect(Load load) throws Exception;

  /** An operation that is answered by as many bytes as it has. */
  byte[] operation(int bytes);

  Use use() throws IOException;

  @Override
  void close();
}
