package dev.lockstep.sql.server.state;

import dev.lockstep.sql.message.Standing;
import dev.lockstep.sql.server.state.ReplicatedState.Suspicions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which replica is the master, and who may have it replaced. Service thread only. */
public final class Mastership {
  private static final Logger LOG = LoggerFactory.getLogger(Mastership.class);

  /** A client is not believed again for this long, twice as long each time. */
  private static final long SUSPICION_PAUSE_MICROS = 500_000;

  /** After so long, its earlier complaints do not count any more. */
  private static final long FORGOTTEN_MICROS = 512_000_000;

  /**
   * Until a committee is changed, clients that turn to different replicas do not see each other's
   * locks.
   */
  private static final int COMPLAINT_DOUBLINGS_MAX = 3;

  private final ReplicatedState state;
  private final int self;

  public Mastership(ReplicatedState state, int self) {
    this.state = state;
    this.self = self;
  }

  int master() {
    return state.members.master(state.epoch);
  }

  /** The members change. A master that stays a member stays the master. */
  public void follow(Members members) {
    int master = master();
    state.members = members;
    while (members.keys().containsKey(master) && master() != master) {
      state.epoch++;
    }
  }

  /** Where the order stands. */
  public Standing standing(long nowMicros) {
    List<Integer> order = new ArrayList<>(state.members.keys().keySet());
    Collections.rotate(order, -order.indexOf(master()));
    order.subList(1, order.size()).sort(Comparator.comparingInt(state.benched::indexOf));
    return new Standing(
        state.version, nowMicros, state.notified, state.epoch + state.benchings, order);
  }

  /** A client wants a committee without a replica. */
  public void replace(int replica, UUID client, long now) {
    int place = standing(now).replicas().indexOf(replica);
    if (place >= 0 && place <= state.members.faults() && believes(client, now)) {
      int successor = standing(now).replicas().get(Math.min(1, state.members.size() - 1));
      state.benched.removeIf(each -> each == replica || !state.members.keys().containsKey(each));
      state.benched.add(replica);
      state.benchings++;
      // The next in the committee holds the same locks.
      while (place == 0 && master() != successor) {
        state.epoch++;
      }
      LOG.warn(
          "replica {}: client {} suspects replica {}; the order for the committee is now {}",
          self,
          client,
          replica,
          standing(now).replicas());
    }
  }

  /** Clients can lie, so each is believed rarely. */
  private boolean believes(UUID client, long now) {
    Suspicions before = state.suspicions.get(client);
    if (before != null) {
      int doublings = Math.min(before.count() - 1, COMPLAINT_DOUBLINGS_MAX);
      long since = Math.abs(now - before.lastMicros()); // the time may have been set back
      if (since < SUSPICION_PAUSE_MICROS << doublings) {
        return false;
      }
      if (since > FORGOTTEN_MICROS) {
        before = null;
      }
    } else if (state.suspicions.size() >= ReplicatedState.SUSPECTING_MAX) {
      forgetOldest(now);
    }
    state.suspicions.put(client, new Suspicions(before == null ? 1 : before.count() + 1, now));
    return true;
  }

  private void forgetOldest(long now) {
    long oldest =
        state.suspicions.values().stream().mapToLong(Suspicions::lastMicros).min().orElse(now);
    state.suspicions.values().removeIf(each -> each.lastMicros() == oldest);
  }
}
