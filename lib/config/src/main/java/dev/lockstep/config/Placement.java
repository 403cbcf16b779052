package dev.lockstep.config;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Gives the replicas of a new cluster their ports. */
@NullMarked
final class Placement {
  private static final int PORTS_PER_REPLICA = 10;

  private Placement() {}

  /** The peer port of each replica: the base port for the first of a host, then ten more each. */
  static List<Integer> ports(List<String> hosts, int replicas, int basePort) {
    Rule.require(
        hosts.size() == replicas,
        "there are " + hosts.size() + " hosts for " + replicas + " replicas");
    return IntStream.range(0, replicas)
        .mapToObj(i ->
            basePort + PORTS_PER_REPLICA * Collections.frequency(hosts.subList(0, i), hosts.get(i)))
        .toList();
  }
}
