package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.EffectRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.follower.FalseEffects;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of the comparison of effects and of the service's version (RULES 48, 49). */
@NullMarked
final class ServiceMutants {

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
