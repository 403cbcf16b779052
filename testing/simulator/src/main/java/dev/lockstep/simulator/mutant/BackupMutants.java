package dev.lockstep.simulator.mutant;

import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of backup and restore. */
@NullMarked
final class BackupMutants {
  private static final Restrictions BACKUPS = Mutants.ANY.withFault("backup");

  private BackupMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks("short-backup", "a backup ends silently at a damaged record")
            .at(
                new Flaw() {
                  @Override
                  public boolean refusesShortBackups() {
                    return false;
                  }
                })
            .huntedIn(BACKUPS),
        Mutants.breaks(
                "restore-in-place",
                "an interrupted restore leaves a part of the state, which starts")
            .at(
                new Flaw() {
                  @Override
                  public boolean restoresByRequest() {
                    return false;
                  }
                })
            .huntedIn(BACKUPS),
        Mutants.breaks(
                "lone-vote-restored", "a restore carries a value that one replica has voted for")
            .at(
                new Flaw() {
                  @Override
                  public boolean doubtsLoneVotes() {
                    return false;
                  }
                })
            .huntedIn(Mutants.BFT.withFault("backup")),
        Mutants.breaks("numbers-reused", "a restored service counts on from the backup")
            .at(
                new Flaw() {
                  @Override
                  public boolean recordsFloors() {
                    return false;
                  }
                })
            .huntedIn(BACKUPS),
        Mutants.breaks(
                "votes-not-restored", "a restore after a lost quorum takes only stored decisions")
            .at(
                new Flaw() {
                  @Override
                  public boolean backsUpVotes() {
                    return false;
                  }
                })
            .huntedIn(BACKUPS));
  }
}
