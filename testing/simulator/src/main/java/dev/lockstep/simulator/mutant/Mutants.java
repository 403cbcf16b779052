package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import java.util.stream.Stream;

/**
 * All mutants, in the order in which {@code --mutants} reports them. One breaks what a rule
 * decides, or the ports of the cores. The protocol has nothing that is there for a mutant alone.
 */
public final class Mutants {
  // Where they are hunted: in all that can be drawn, or in small runs, which are fast.
  static final Restrictions FULL = Restrictions.free();
  static final Restrictions FULL_BFT = FULL.withMode(View.Mode.BYZANTINE);
  static final Restrictions ANY = Restrictions.smallRuns();
  static final Restrictions BFT = ANY.withMode(View.Mode.BYZANTINE);

  private Mutants() {}

  public static List<Mutant> all() {
    return Stream.of(
            VoteMutants.all(),
            RegencyMutants.all(),
            RequestMutants.all(),
            StorageMutants.all(),
            CatchUpMutants.all(),
            LossMutants.all(),
            ClientMutants.all(),
            ViewMutants.all(),
            ViewBoundaryMutants.all(),
            TentativeMutants.all(),
            FastPathMutants.all(),
            TuningMutants.all(),
            ProgressMutants.all(),
            TimeMutants.all(),
            RecoveryMutants.all(),
            HandoverMutants.all(),
            BackupMutants.all(),
            LeaseMutants.all(),
            ServiceMutants.all(),
            ContactMutants.all(),
            AccessMutants.all(),
            CrowdMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  /**
   * The mutant with this name.
   *
   * @throws IllegalArgumentException if there is none; the message says so
   */
  public static Mutant named(String name) {
    return all().stream()
        .filter(mutant -> mutant.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no mutant named '" + name + "'"));
  }

  /** A safety checker must notice it. */
  static Draft breaks(String name, String sentence) {
    return new Draft(name, sentence, true, Variant.standard());
  }

  /** That nothing happens any more is enough to notice it. */
  static Draft stalls(String name, String sentence) {
    return new Draft(name, sentence, false, Variant.standard());
  }

  record Draft(String name, String sentence, boolean safety, Variant variant) {
    <R> Draft in(Class<R> type, R broken) {
      return new Draft(name, sentence, safety, variant.with(type, broken));
    }

    Draft at(Flaw flaw) {
      return new Draft(name, sentence, safety, variant.with(flaw));
    }

    Mutant huntedIn(Restrictions hunt) {
      return new Mutant(name, sentence, safety, variant, hunt);
    }

    /** Random runs do not catch it, for this reason. */
    Mutant onlyIn(String test, String reason) {
      return new Mutant(name, sentence, safety, variant, ANY, reason + "; see " + test);
    }
  }
}
