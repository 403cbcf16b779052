package dev.lockstep.simulator.check;

import java.util.Set;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * What the checkers of delays are told about a run. Times are in microseconds.
 *
 * @param timeout the replicas' own base timeout
 * @param retransmitCap the longest pause between a client's retransmissions
 * @param roundTrip no usual round trip between two endpoints is longer
 * @param faulty replicas that are Byzantine, die for good, have a wrong clock, or are both distant
 *     and cut off from a client
 * @param hasByzantineClients whether a client may do worse than send its requests out of order
 * @param onlyLeadersDelay whether nothing but a leader's delays makes requests slow
 * @param distance the one-way time between two replicas, as far as their sites give it
 */
@NullMarked
public record Surroundings(
    long timeout,
    long retransmitCap,
    long roundTrip,
    Set<Integer> faulty,
    boolean hasByzantineClients,
    boolean onlyLeadersDelay,
    IntBinaryOperator distance) {
  public Surroundings {
    faulty = Set.copyOf(faulty);
  }
}
