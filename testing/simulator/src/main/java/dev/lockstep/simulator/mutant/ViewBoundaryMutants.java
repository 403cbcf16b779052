package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.EntryRule;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.rules.SelectionRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of the rules that hold where a change of view meets another mechanism. */
@NullMarked
final class ViewBoundaryMutants {
  private static final Restrictions CHANGES = Mutants.FULL.withChanges();
  private static final Restrictions CRASH = CHANGES.withMode(View.Mode.CRASH);

  private ViewBoundaryMutants() {}

  static List<Mutant> all() {
    return List.of(
        forgedView(), twoStarters(), forgetfulLeader(), oldKeys(), earlyCheckpoint(), staleSync());
  }

  private static Mutant forgedView() {
    return Mutants.breaks(
            "state-chooses-provers", "a view in a transferred state says who proves that state")
        .in(
            TransferRule.class,
            new TransferRule() {
              @Override
              public boolean mayAdopt(View newest, ViewHistory views) {
                return true;
              }

              @Override
              public QuorumSystem provers(ViewHistory views) {
                return views.inForce();
              }
            })
        .huntedIn(CHANGES.withAdversary("forged-view"));
  }

  private static Mutant twoStarters() {
    return Mutants.breaks(
            "two-starters", "in crash mode STOPDATA goes to the leaders of both views")
        .in(
            EntryRule.class,
            new EntryRule() {
              @Override
              public boolean hasOneRecipient(View.Mode mode) {
                return false;
              }
            })
        .huntedIn(CRASH.withFault(Fault.CHANGE_SPLIT.label()));
  }

  private static Mutant forgetfulLeader() {
    return Mutants.breaks(
            "lead-not-durable", "a leader proposes before a restart would know that it led")
        .in(
            RestartRule.class,
            new RestartRule() {
              @Override
              public boolean mayPropose(boolean isRemembered) {
                return true;
              }
            })
        .huntedIn(CRASH.withFault(Fault.CHANGE_POWER.label()));
  }

  private static Mutant oldKeys() {
    return Mutants.breaks("old-keys-count", "the keys of a past view can start a regency")
        .in(
            SelectionRule.class,
            new SelectionRule() {
              @Override
              public boolean isOfPastViews(long prefix, View certified) {
                return false;
              }
            })
        .huntedIn(CHANGES.withAdversary("old-keys"));
  }

  private static Mutant earlyCheckpoint() {
    return Mutants.stalls("checkpoint-uncertified", "checkpoints pass a view that is not certified")
        .in(
            TransferRule.class,
            new TransferRule() {
              @Override
              public boolean mayCheckpoint(ViewHistory views) {
                return true;
              }
            })
        .huntedIn(
            CHANGES.withAdversary("withhold-certify").withFault(Fault.CHANGE_ABSENCE.label()));
  }

  private static Mutant staleSync() {
    return Mutants.breaks(
            "stale-sync-votes", "a regency votes in a view that its SYNC did not cover")
        .in(
            VotingRule.class,
            new VotingRule() {
              @Override
              public boolean admits(View view, long regency, boolean settled) {
                return true;
              }
            })
        .huntedIn(CRASH.withFault(Fault.CHANGE_SPLIT.label()));
  }
}
