package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a leader that stays although every client spends most of its time on late requests, second
 * after second (RULES 43). Seconds without an answer do not count. Times are in microseconds.
 */
@NullMarked
final class SlowSeconds {
  private static final long SECOND = 1_000_000;

  /** Three would do for the replicas, but their seconds begin at other moments. */
  private static final int LATE_SECONDS = 5;

  /** After its pause a replica opens a trial in one of its seconds, and judges it in the next. */
  private static final long TRIAL_MICROS = 4 * SECOND;

  /** Well above what replicas expect of a local group that no adversary keeps busy. */
  private static final long LATE_MICROS = 250_000;

  /** The pause after a replica's first complaint. It doubles with each further one. */
  private static final long PAUSE_MICROS = 10 * SECOND;

  private record Sent(ClientId client, long at) {}

  private final Surroundings around;
  private final Map<Digest, Sent> waiting = new HashMap<>();

  /**
   * By client: the time of its late requests in this second, less three times that of the others.
   */
  private final Map<ClientId, Long> balances = new HashMap<>();

  private final Map<Integer, Integer> complaints = new HashMap<>();
  private long pausedUntil;
  private long second;
  private int lateSeconds;

  SlowSeconds(Surroundings around) {
    this.around = around;
  }

  /** Another leader is judged from now on. */
  void restart() {
    waiting.clear();
    balances.clear();
    lateSeconds = 0;
  }

  void saw(long now, Sighting sighting, boolean mustDepose) {
    if (sighting instanceof Sighting.Complained seen) {
      int earlier = complaints.merge(seen.replica(), 1, Integer::sum) - 1;
      pausedUntil = Math.max(pausedUntil, now + (PAUSE_MICROS << Math.min(earlier, 10)));
    } else if (!mustDepose || !around.onlyLeadersDelay()) {
      lateSeconds = 0;
    } else if (sighting instanceof Sighting.Issued seen
        && seen.request().kind() != Request.Kind.UNORDERED) {
      waiting.put(seen.request().digest(), new Sent(seen.client(), now));
    } else if (sighting instanceof Sighting.Replied seen
        && seen.message() instanceof Message.Reply reply) {
      Sent sent = waiting.remove(reply.requestDigest());
      if (sent != null) {
        answered(sent.client(), now - sent.at(), now);
      }
    }
  }

  private void answered(ClientId client, long waited, long now) {
    long inSecond = now / SECOND;
    if (inSecond > second && !balances.isEmpty()) {
      lateSeconds = balances.values().stream().allMatch(each -> each > 0) ? lateSeconds + 1 : 0;
      balances.clear();
    }
    if (lateSeconds >= LATE_SECONDS && now > pausedUntil + TRIAL_MICROS) {
      throw new Violation("V7", "a leader stays after " + lateSeconds + " slow seconds");
    }
    second = inSecond;
    boolean isLate = waited > LATE_MICROS + 4 * around.roundTrip();
    balances.merge(client, isLate ? waited : -3 * waited, Long::sum);
  }
}
