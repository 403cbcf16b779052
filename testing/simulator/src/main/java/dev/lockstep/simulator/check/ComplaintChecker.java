package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * V9: a correct replica complains of a slow leader only as rule 43 allows, also if that leader is
 * faulty. It has seen late requests for long enough under that leader, is not the leader itself,
 * and has kept its pause. Times are in microseconds.
 */
@NullMarked
final class ComplaintChecker implements Observer {
  private static final long SECOND = 1_000_000;

  /** No replica expects a request sooner. */
  private static final long EXPECTED_MICROS = 50_000;

  /** From the end of the first late second to the end of the third. */
  private static final long LATE_FOR_MICROS = 2 * SECOND;

  /** With deliveries so close together, no second is without one. */
  private static final long BUSY_GAP_MICROS = SECOND / 2;

  /** Six timely seconds clear any score. A replica's seconds end with its next STATUS. */
  private static final long TIMELY_MICROS = 6 * SECOND;

  private static final long PAUSE_MICROS = 10 * SECOND;
  private static final long MAX_PAUSE_MICROS = 3_600 * SECOND;
  private static final long CALM_MICROS = 600 * SECOND;
  private static final long NEVER = Long.MAX_VALUE;

  /** What one process of a replica has seen and done. */
  private static final class Judge {
    /** Since when its score may be above 0. */
    long lateSince = NEVER;

    /** Since when it delivers without a gap, and in time. */
    long timelySince;

    long deliveredAt;
    long complainedAt;
    long pause;
  }

  private final long statusMicros;
  private final Map<Digest, Long> issuedAt = new HashMap<>();
  private final Map<Integer, Judge> judges = new HashMap<>();

  ComplaintChecker(Surroundings around) {
    statusMicros = around.timeout() / 2;
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Issued seen) {
      issuedAt.putIfAbsent(seen.request().digest(), now);
    } else if (sighting instanceof Sighting.Started seen) {
      judges.remove(seen.replica());
    } else if (sighting instanceof Sighting.Installed seen) {
      judge(seen.replica()).lateSince = NEVER;
    } else if (sighting instanceof Sighting.Persisting seen
        && seen.record() instanceof Record.Decided decided) {
      for (Request body : decided.bodies()) {
        delivered(judge(seen.replica()), now, now - issuedAt.getOrDefault(body.digest(), 0L));
      }
    } else if (sighting instanceof Sighting.Complained seen) {
      complained(seen, now);
    }
  }

  private Judge judge(int replica) {
    return judges.computeIfAbsent(replica, id -> new Judge());
  }

  private void delivered(Judge judge, long now, long waited) {
    boolean isLate = waited > EXPECTED_MICROS;
    if (isLate || now - judge.deliveredAt > BUSY_GAP_MICROS) {
      judge.timelySince = now;
    }
    judge.deliveredAt = now;
    if (isLate) {
      judge.lateSince = Math.min(judge.lateSince, now);
    } else if (now - judge.timelySince > TIMELY_MICROS + SECOND + 7 * statusMicros) {
      judge.lateSince = NEVER;
    }
  }

  private void complained(Sighting.Complained seen, long now) {
    Judge judge = judge(seen.replica());
    require(seen.replica() != seen.leader(), seen, "is that leader");
    require(now - judge.lateSince >= LATE_FOR_MICROS, seen, "has not seen three late seconds");
    long since = now - judge.complainedAt;
    boolean mayHaveCalmed = since >= CALM_MICROS;
    require(mayHaveCalmed || since >= judge.pause, seen, "has not paused for long enough");
    judge.pause =
        judge.pause == 0 || mayHaveCalmed
            ? PAUSE_MICROS
            : Math.min(2 * judge.pause, MAX_PAUSE_MICROS);
    judge.complainedAt = now;
  }

  private static void require(boolean holds, Sighting.Complained seen, String otherwise) {
    if (!holds) {
      throw new Violation(
          "V9",
          "replica %d complains that leader %d is slow, but %s"
              .formatted(seen.replica(), seen.leader(), otherwise));
    }
  }
}
