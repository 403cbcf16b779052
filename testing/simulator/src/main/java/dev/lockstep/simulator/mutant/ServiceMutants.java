package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.EffectRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.follower.FalseEffects;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of the comparison of effects and of the service's version (RULES 48, 49). */
@NullMarked
final class ServiceMutants {
  /**
   * Effects are compared twice a second. Only over long distances, and with many calls, does a
   * forged state often last that long and change a reply.
   */
  private static final Restrictions SLOWLY_REFUTED =
      Mutants.FULL
          .withGeo()
          .withReplicas(4, 1)
          .withAdversary("forged-state")
          .withFault(Restrictions.NONE);

  private ServiceMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks("outvoted-by-f", "f members with other effects make a replica diverged")
            .in(
                EffectRule.class,
                new EffectRule() {
                  @Override
                  public boolean isOutvoted(int members, View view) {
                    return members >= view.faults();
                  }
                })
            .huntedIn(Mutants.ANY.withAdversary(FalseEffects.NAME)),
        Mutants.breaks("unverified-effects", "the effects of an unverified state are compared")
            .in(
                EffectRule.class,
                new EffectRule() {
                  @Override
                  public boolean counts(boolean isVerified) {
                    return true;
                  }
                })
            .huntedIn(SLOWLY_REFUTED),
        Mutants.breaks("versions-go-back", "a change that omits the versions resets them")
            .in(
                ViewChangeRule.class,
                new ViewChangeRule() {
                  @Override
                  public Extensions kept(View base) {
                    return Extensions.NONE;
                  }
                })
            .huntedIn(Mutants.ANY.withChanges()));
  }
}
