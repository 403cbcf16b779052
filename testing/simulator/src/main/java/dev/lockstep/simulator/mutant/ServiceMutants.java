package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.EffectRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.follower.FalseEffects;
import dev.lockstep.simulator.plan.Fault;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of reads, the comparison of effects and the service's version (RULES 11, 48, 49). */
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
        Mutants.breaks("failed-read-in-state", "checkpoints hold the results of ordered reads")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean keepsReadsLocal(int rulesVersion) {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withFault(Fault.FAILED_READ.label())),
        Mutants.breaks("corrected-code-replays", "any code may execute a switch of the service")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean bindsSwitchToCode(View view) {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withChanges().withFault(Fault.CORRECTED_CODE.label())),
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
