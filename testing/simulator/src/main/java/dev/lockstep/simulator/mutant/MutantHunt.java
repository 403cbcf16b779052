package dev.lockstep.simulator.mutant;

import dev.lockstep.simulator.run.RunResult;
import dev.lockstep.simulator.run.SimulationRunner;

/** Runs mutants until the checkers notice them. */
public final class MutantHunt {
  private MutantHunt() {}

  /**
   * What became of a mutant.
   *
   * @param caughtBy short name of the check, or null if none noticed within the seeds
   * @param seeds how many seeds it took, or how many were tried
   * @param command replays the run that caught it
   */
  public record Finding(Mutant mutant, String caughtBy, long seeds, String command) {
    public boolean isCaught() {
      return caughtBy != null;
    }
  }

  /** Tries seeds from 1 on, and stops at the first that catches the mutant. */
  public static Finding hunt(Mutant mutant, int seedsMax) {
    for (int seed = 1; seed <= seedsMax; seed++) {
      RunResult result = SimulationRunner.runOne(seed, mutant.hunt(), mutant.variant(), null);
      if (isCaughtBy(result, mutant)) {
        return new Finding(
            mutant,
            result.violation().check(),
            seed,
            result.command() + " --mutant " + mutant.name());
      }
    }
    return new Finding(mutant, null, seedsMax, null);
  }

  /** A broken safety rule must be noticed by a safety checker, not by the standstill it causes. */
  private static boolean isCaughtBy(RunResult result, Mutant mutant) {
    return result.isViolated() || (!mutant.safety() && result.isStall());
  }
}
