package dev.lockstep.benchmarks.compare;

/**
 * What one load on one side came to, in one round.
 *
 * @param throughput operations with a result, for each second
 * @param cpuMicros CPU time of replicas and clients, for each operation
 * @param residentMegabytes of the largest replica
 * @param failures calls without a result
 */
public record Figure(
    double throughput,
    double p50Millis,
    double p99Millis,
    double cpuMicros,
    long residentMegabytes,
    long failures) {}
