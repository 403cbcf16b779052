package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Mutants.FULL;
import static dev.lockstep.simulator.mutant.Mutants.breaks;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Managers;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;

/** Mutants of how a group changes (RULES 32 to 35). */
final class ViewMutants {
  private static final Restrictions CHANGES = FULL.withChanges();

  private ViewMutants() {}

  static List<Mutant> all() {
    return List.of(
        breaks("view-not-signed", "an ACCEPT names no view, so it proves something in all of them")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public byte[] acceptStatement(
                      Digest cluster,
                      int view,
                      long instance,
                      long regency,
                      Digest digest,
                      int sender) {
                    return VotingRule.super.acceptStatement(
                        cluster, 0, instance, regency, digest, sender);
                  }
                })
            .huntedIn(CHANGES.withMode(View.Mode.BYZANTINE)),
        breaks("view-too-early", "a view orders the next instance, which others vote on already")
            .in(
                ViewChangeRule.class,
                new ViewChangeRule() {
                  @Override
                  public long firstInstance(long decidedAt, int window) {
                    return decidedAt + 1;
                  }
                })
            .huntedIn(CHANGES.withWindow(4)),
        breaks("joins-without-state", "a replica becomes a member before it has the state")
            .in(
                ViewChangeRule.class,
                new ViewChangeRule() {
                  @Override
                  public String refusalOrNull(ViewChange change, Case given) {
                    return ViewChangeRule.super.refusalOrNull(
                        change,
                        new Case(
                            given.base(),
                            given.instance(),
                            given.approvals(),
                            any -> true,
                            given.hasBeen()));
                  }
                })
            .huntedIn(CHANGES),
        breaks("removed-votes", "whoever is no member any more votes all the same")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public boolean isVoter(View view, int replica) {
                    return true;
                  }
                })
            .huntedIn(CHANGES),
        breaks("change-not-approved", "a change of the group needs no signature of a manager")
            .in(
                ViewChangeRule.class,
                new ViewChangeRule() {
                  @Override
                  public boolean isApproved(int approvals, Managers managers) {
                    return managers.needed() > 0;
                  }
                })
            .huntedIn(CHANGES));
  }
}
