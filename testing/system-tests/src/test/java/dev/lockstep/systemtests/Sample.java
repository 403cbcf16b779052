package dev.lockstep.systemtests;

import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.workload.MapWorkload;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * What a group did for its clients in a while, and what it took of the processors. Attackers run on
 * the same machine and take from it what they can get, so rates say little of what an attack costs
 * the replicas; their processor time does.
 *
 * @param operations that clients completed
 * @param seconds how long it was
 * @param processor seconds of processor that a correct replica had, on average
 */
record Sample(int operations, double seconds, double processor) {
  static final Sample NONE = new Sample(0, 0, 0);

  /**
   * Looks at the group for so long.
   *
   * @param liar whose processor time is its own business, or -1
   */
  static Sample take(ProcessCluster cluster, int liar, MapWorkload load, long nanos) {
    double before = processor(cluster, liar);
    long from = System.nanoTime();
    LockSupport.parkNanos(nanos);
    long to = System.nanoTime();
    return new Sample(
        load.completions().count(from, to), (to - from) / 1e9, processor(cluster, liar) - before);
  }

  private static double processor(ProcessCluster cluster, int liar) {
    return IntStream.range(0, cluster.size())
            .filter(id -> id != liar)
            .mapToLong(id -> cluster.replica(id).processorTime().toNanos())
            .average()
            .orElseThrow()
        / 1e9;
  }

  Sample plus(Sample other) {
    return new Sample(
        operations + other.operations, seconds + other.seconds, processor + other.processor);
  }

  /** Operations per second. */
  double rate() {
    return operations / seconds;
  }

  /**
   * How much of one processor a replica spent on other things than operations, if those cost what
   * they did in the other sample. Too much rather than too little: few operations at a time cost
   * more each.
   */
  double percentBesides(Sample usual) {
    double besides = processor - operations * usual.processor / usual.operations;
    return 100 * besides / seconds;
  }
}
