package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Knows which replicas have delivered a request later than rule 43 expects. Overload, a remote
 * leader or an adversary can cause that under a correct leader. Times are in microseconds.
 */
@NullMarked
final class LateDeliveries {
  private static final long EXPECTED_MICROS = 50_000;
  private static final int ROUND_TRIPS = 3;

  /** A shorter round trip counts as none (RULES 41). */
  private static final long LOCAL_MICROS = 10_000;

  private final Surroundings around;
  private final Map<Digest, Long> issuedAt = new HashMap<>();

  /** When a request and its predecessors were all issued; and the latest such time by session. */
  private final Map<Digest, Long> completeAt = new HashMap<>();

  private final Map<Long, Long> sessionCompleteAt = new HashMap<>();

  /** By replica: the longest wait under the present leader. */
  private final Map<Integer, Long> longest = new HashMap<>();

  LateDeliveries(Surroundings around) {
    this.around = around;
  }

  void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Issued seen) {
      issuedAt.putIfAbsent(seen.request().digest(), now);
    } else if (sighting instanceof Sighting.Persisting seen) {
      if (seen.record() instanceof Record.Promised) {
        longest.remove(seen.replica());
      } else if (seen.record() instanceof Record.Decided decided) {
        for (Request body : decided.bodies()) {
          longest.merge(seen.replica(), now - completeAt(body, now), Math::max);
        }
      }
    }
  }

  /** No leader can order a request before its predecessors. The first delivery settles the time. */
  private long completeAt(Request body, long now) {
    long issued = issuedAt.getOrDefault(body.digest(), now);
    return body.session() == 0
        ? issued
        : completeAt.computeIfAbsent(
            body.digest(), any -> sessionCompleteAt.merge(body.session(), issued, Math::max));
  }

  boolean hasSeenOne(int replica, View view) {
    long reach =
        view.members().stream()
            .mapToLong(each ->
                each.replica() == replica
                    ? 0
                    : 2L * around.distance().applyAsInt(replica, each.replica()))
            .sorted()
            .toArray()[view.size() - view.faults() - 1];
    return longest.getOrDefault(replica, 0L)
        > EXPECTED_MICROS + ROUND_TRIPS * (reach > LOCAL_MICROS ? reach : 0);
  }
}
