package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.follower.FalseMemories;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of what brings a replica back that has no state of its own to go on from. */
@NullMarked
final class HandoverMutants {
  private static final Restrictions CHANGES = Mutants.ANY.withChanges();

  private HandoverMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.stalls(
                "former-view-ignored",
                "a removed member can neither start nor confirm a transfer (F98)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean countsFormerView() {
                    return false;
                  }
                })
            .huntedIn(CHANGES.withFault("handover")),
        Mutants.stalls(
                "no-hash-without-certificate",
                "a stalled group confirms no state while a view is not certified (F99)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean hashesInStall() {
                    return false;
                  }
                })
            .huntedIn(CHANGES.withFault("unconfirmed")),
        Mutants.stalls(
                "only-requests-stall",
                "a group that waits for a deadline does not count as stalled (F100)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean isWaiting(int requests, boolean hasOtherWork) {
                    return requests > 0;
                  }
                })
            .onlyIn("StalledTransferTest", "the clients of a run go on calling"),
        Mutants.breaks(
                "old-history-executed",
                "a joiner takes decisions of a version that its code has dropped (F101)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean skipsOtherVersions() {
                    return false;
                  }
                })
            .huntedIn(CHANGES.withFault("disk-loss")),
        Mutants.breaks("old-copy-unnoticed", "a replica trusts an old copy of its data (F102)")
            .in(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public boolean noticesOldCopy() {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withFault("old-copy")),
        Mutants.breaks(
                "witnesses-not-awaited",
                "in crash mode an old copy testifies before it has heard all members (F105)")
            .in(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public boolean awaitsWitnesses() {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withMode(View.Mode.CRASH).withFault("old-copy")),
        Mutants.breaks("doubt-on-hearsay", "a peer's word makes a replica give up its votes (F103)")
            .in(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public boolean isOwnWord(boolean isSigned) {
                    return true;
                  }
                })
            .huntedIn(Mutants.BFT.withAdversary(FalseMemories.NAME)));
  }
}
