package dev.lockstep.benchmarks.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * For how long the processors of a virtual machine have waited for their host. Who wakes threads
 * often loses several times that part of its throughput.
 *
 * @param stolen ticks since the start of the machine
 * @param all ticks of all processors, idle ones too
 */
record HostShare(long stolen, long all) {
  /** The place of stolen ticks; those after it are counted twice. */
  private static final int STOLEN = 7;

  /** Nothing where the system does not say. */
  static HostShare now() {
    try (BufferedReader stat = Files.newBufferedReader(Path.of("/proc/stat"))) {
      return parse(stat.readLine());
    } catch (IOException e) {
      return new HostShare(0, 0);
    }
  }

  /** Of the first line of Linux's {@code /proc/stat}. */
  static HostShare parse(String line) {
    long[] ticks =
        Arrays.stream(line.split(" +"))
            .skip(1)
            .limit(STOLEN + 1)
            .mapToLong(Long::parseLong)
            .toArray();
    return new HostShare(ticks.length > STOLEN ? ticks[STOLEN] : 0, Arrays.stream(ticks).sum());
  }

  /** The host's part of the time between an earlier look and this one, from 0 to 1. */
  double since(HostShare earlier) {
    return (stolen - earlier.stolen) / (double) Math.max(1, all - earlier.all);
  }
}
