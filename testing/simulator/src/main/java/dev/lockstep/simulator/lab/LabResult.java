package dev.lockstep.simulator.lab;

import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What a {@link Lab} has measured.
 *
 * @param writes by client
 * @param reads by client
 * @param replicas by id
 * @param failed calls that got no result
 * @param orderedReads unordered reads that their clients had to order
 * @param timeline the writes of all clients, by the {@link #PERIOD_SECONDS} in which they were made
 * @param lastView the newest one that the first client knows
 * @param events what the replicas counted during the measurement
 */
@NullMarked
public record LabResult(
    List<Latencies> writes,
    List<Latencies> reads,
    List<Cost> replicas,
    int failed,
    int orderedReads,
    List<Latencies> timeline,
    View lastView,
    Map<Event, Long> events) {
  /** The resolution of the timeline. */
  public static final int PERIOD_SECONDS = 5;

  /**
   * What one replica spent per call, heartbeats included.
   *
   * @param sentBytes encoded messages to replicas and clients, without TLS and TCP
   * @param cpuMicros of the protocol thread, by the simulator's cost model
   */
  public record Cost(double sentBytes, double cpuMicros) {}

  /** How often the replicas counted the event. */
  public long count(Event event) {
    return events.getOrDefault(event, 0L);
  }
}
