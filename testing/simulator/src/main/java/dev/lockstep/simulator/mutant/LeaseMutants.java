package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.LeaseRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of leased reads (RULES 47). */
@NullMarked
final class LeaseMutants {
  private static final Restrictions LEASES = Mutants.ANY.withLeases();
  private static final Restrictions STALE = LEASES.withFault(Fault.STALE_LEADER.label());

  private LeaseMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks("lease-by-count", "any f+1 grants make a lease, whatever their weight")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public boolean isGranted(VoteSet grantors) {
                    return grantors.isInstall();
                  }
                })
            .huntedIn(STALE),
        Mutants.breaks("lease-from-grant", "a lease begins when its last grant arrives")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public long begins(long askedAt, long grantedAt) {
                    return grantedAt;
                  }
                })
            .huntedIn(STALE),
        Mutants.breaks("lease-without-drift", "the leader uses a lease to its very end")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public long usable(long length) {
                    return length;
                  }
                })
            .huntedIn(STALE),
        Mutants.breaks("lease-of-past-regency", "a follower grants a lease to a deposed leader")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public boolean grants(long regency, long installed) {
                    return regency <= installed;
                  }
                })
            .huntedIn(STALE),
        Mutants.breaks("lease-not-kept", "a follower testifies although it has granted a lease")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public long silenceAfterGrant(long length) {
                    return 0;
                  }
                })
            .huntedIn(STALE),
        endedByStatus(),
        Mutants.breaks("lease-forgotten", "a restarted follower testifies at once")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public long silenceAfterRestart(long length) {
                    return 0;
                  }
                })
            .huntedIn(STALE),
        Mutants.breaks("lease-outlives-view", "a lease also covers the next view")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public boolean covers(View leased, View view) {
                    return true;
                  }
                })
            .huntedIn(LEASES.withChanges().withFault(Restrictions.NONE)),
        Mutants.breaks(
                "lease-before-proposals", "a leased read does not wait for the leader's proposals")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public long barrier(long delivered, long proposed, long fixed) {
                    return Math.max(delivered, fixed);
                  }
                })
            .huntedIn(LEASES),
        Mutants.breaks(
                "lease-before-sync", "a leased read does not wait for what the SYNC has fixed")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public long barrier(long delivered, long proposed, long fixed) {
                    return Math.max(delivered, proposed);
                  }
                })
            .huntedIn(STALE));
  }

  private static Mutant endedByStatus() {
    return Mutants.breaks("lease-ends-by-status", "any STATUS of the leader ends its lease")
        .in(
            LeaseRule.class,
            new LeaseRule() {
              @Override
              public boolean isGivenUp(long leased, long asked) {
                return true;
              }
            })
        .huntedIn(STALE);
  }
}
