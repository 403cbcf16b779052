package dev.lockstep.replica.health;

import dev.lockstep.network.NetworkCounters;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.runtime.ReplicaCounters;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Names the limits that clients have met lately, in a condition and in the metrics. Any thread. */
@NullMarked
public final class ReachedLimits {
  /** A limit counts as reached for so many looks, of which there is one each second. */
  static final int LOOKS = 30;

  /** The manual has a row for each. */
  enum Limit {
    HANDSHAKES,
    CONNECTIONS,
    CLIENT_CONNECTIONS,
    PARTIAL_REQUESTS,
    BACKLOG,
    REQUESTS,
    READS,
    SESSIONS,
    REPLIES
  }

  private final ToLongFunction<Limit> times;
  private final long[] seen = new long[Limit.values().length];
  private final int[] looksLeft = new int[seen.length];

  public ReachedLimits(NetworkCounters network, ReplicaCounters replica) {
    this(limit ->
        switch (limit) {
          case HANDSHAKES -> network.total(NetworkCounters.Event.EVICTED);
          case CONNECTIONS -> network.total(NetworkCounters.Event.CONNECTIONS_FULL);
          case CLIENT_CONNECTIONS -> network.total(NetworkCounters.Event.CLIENT_CONNECTIONS_FULL);
          case PARTIAL_REQUESTS -> network.total(NetworkCounters.Event.PARTIAL_REQUEST_CLOSED);
          case BACKLOG -> replica.longRequestsThatWaited();
          case REQUESTS -> replica.total(Event.REQUESTS_FULL);
          case READS -> replica.total(Event.READ_DROPPED);
          case SESSIONS -> replica.total(Event.SESSIONS_FULL);
          case REPLIES -> network.total(NetworkCounters.Event.SLOW_READER_CLOSED);
        });
  }

  /**
   * @param times how often each was met so far
   */
  ReachedLimits(ToLongFunction<Limit> times) {
    this.times = times;
  }

  public void bindTo(MeterRegistry registry) {
    for (Limit limit : Limit.values()) {
      Gauge.builder("lockstep.limit.reached", () -> isReached(limit) ? 1 : 0)
          .description("1 if clients have met this limit within the last 30 s")
          .tag("limit", Condition.label(limit))
          .register(registry);
    }
  }

  /** Due once a second. */
  public synchronized void look() {
    for (Limit limit : Limit.values()) {
      int at = limit.ordinal();
      long now = times.applyAsLong(limit);
      looksLeft[at] = now > seen[at] ? LOOKS : Math.max(0, looksLeft[at] - 1);
      seen[at] = now;
    }
  }

  private synchronized boolean isReached(Limit limit) {
    return looksLeft[limit.ordinal()] > 0;
  }

  /** One condition for all that are reached, or none. */
  public Optional<Condition> condition() {
    String names =
        Stream.of(Limit.values())
            .filter(this::isReached)
            .map(Condition::label)
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Condition.Code.LIMIT_REACHED.because("clients have met its limit on " + names));
  }
}
