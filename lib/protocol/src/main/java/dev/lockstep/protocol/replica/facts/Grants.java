package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.rules.LeaseRule;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The leases that this replica has granted, or may have granted before a restart. It makes no
 * STOPDATA until they have ended (RULES 47). Times are in microseconds.
 */
@NullMarked
public final class Grants {
  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  private static final class Grant {
    long regency;
    long tenure;
    long until = LONG_AGO;
    long unreleasedUntil = LONG_AGO;
  }

  private final ViewHistory views;
  private final DecisionLog log;
  private final Clock clock;
  private final LeaseRule rule;

  /** The newest grant to each leader. */
  private final Map<Integer, Grant> grants = new HashMap<>();

  /** By replica: the highest regency that it has asked for since the restart. */
  private final Map<Integer, Long> asked = new HashMap<>();

  private long restartedAt = LONG_AGO;

  /** The earlier process granted no lease of a higher regency. */
  private long promisedBefore;

  /**
   * The instances whose regencies can be compared with that promise. None without an intact log.
   */
  private LongPredicate isComparable = instance -> false;

  /** When the last possible holder of its leases was known to have given up. */
  private long freedAt = Long.MAX_VALUE;

  /** Of a replica that has granted nothing. */
  public Grants(ViewHistory views, DecisionLog log, Clock clock, LeaseRule rule) {
    this.views = views;
    this.log = log;
    this.clock = clock;
    this.rule = rule;
  }

  /** An earlier process of this replica may have granted leases until now. */
  public void onRestart() {
    restartedAt = clock.now();
  }

  /**
   * The log is intact, and holds this promise. This replica's own leases ended with its process.
   */
  public void onRestored(int self, long promise, LongPredicate isOfThisGeneration) {
    isComparable = isOfThisGeneration; // a restore counts regencies from 0 again

    promisedBefore = promise;
    onAsked(self, Long.MAX_VALUE);
  }

  /** A STOP or STATUS has just arrived. Unlike RELEASE it is repeated, and outlives a restart. */
  public void onAsked(int replica, long regency) {
    Grant grant = grants.get(replica);
    if (grant != null && rule.isGivenUp(grant.regency, regency)) {
      grant.until = Math.min(grant.until, clock.now());
      grant.unreleasedUntil = LONG_AGO;
    }
    if (clock.now() < endAfterRestart()) {
      asked.merge(replica, regency, Math::max);
      freedAt = haveAllGivenUp() ? clock.now() : Long.MAX_VALUE;
    }
  }

  /** A decision of the view shows that its leases of lower regencies have ended. */
  private boolean haveAllGivenUp() {
    View view = views.newest();
    Certificate last = log.last() < view.firstInstance() ? null : log.certificateOrNull(log.last());
    if (last == null || !isComparable.test(log.last())) {
      return false;
    }
    for (long regency = Math.max(last.regency(), promisedBefore - view.size());
        regency <= promisedBefore;
        regency++) {
      if (!rule.isGivenUp(regency, asked.getOrDefault(view.leader(regency), 0L))) {
        return false;
      }
    }
    return true;
  }

  /** A lease of this length begins now. */
  public void grant(int leader, long regency, long tenure, long length) {
    grants.values().removeIf(each -> each.until <= clock.now());
    Grant grant = grants.computeIfAbsent(leader, any -> new Grant());
    if (grant.tenure != tenure) {
      // An earlier tenure that was not released binds until its own end.
      grant.unreleasedUntil = Math.max(grant.unreleasedUntil, grant.until);
    }
    grant.regency = regency;
    grant.tenure = tenure;
    grant.until = Math.max(grant.until, clock.now() + rule.silenceAfterGrant(length));
  }

  /** The leader has given up this tenure. */
  public void release(int leader, long tenure) {
    Grant grant = grants.get(leader);
    if (grant != null && grant.tenure == tenure) {
      grant.until = grant.unreleasedUntil;
    }
  }

  /** Whether this replica must make no STOPDATA now. */
  public boolean areBinding() {
    return clock.now() < end();
  }

  /** When the last lease ends that can bind this replica; perhaps long ago. */
  public long end() {
    long end = endAfterRestart();
    for (Grant grant : grants.values()) {
      end = Math.max(end, grant.until);
    }
    return end;
  }

  /**
   * Views that it has forgotten or completed do not count, because its testimony settles none of
   * their open instances.
   */
  private long endAfterRestart() {
    long longest = 0;
    for (int id = views.at(log.last() + 1).id(); id <= views.newest().id(); id++) {
      longest = Math.max(longest, LeasePolicy.of(views.byIdOrNull(id)));
    }
    long end = longest == 0 ? LONG_AGO : restartedAt + rule.silenceAfterRestart(longest);
    // A view that it learns later has other leaders.
    return freedAt < end && haveAllGivenUp() ? freedAt : end;
  }
}
