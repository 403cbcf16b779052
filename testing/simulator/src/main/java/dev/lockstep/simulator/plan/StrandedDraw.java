package dev.lockstep.simulator.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the whole group depend on one state transfer. A replica returns from a long isolation just
 * as f others die for good. Its first installations fail, and a source has lost its newest
 * checkpoint, so that few checkpoints can be proved.
 */
@NullMarked
final class StrandedDraw {
  private StrandedDraw() {}

  /** The run as it is, unless it has the fault {@link Fault#STRANDED}. */
  static RunConfig apply(RunConfig usual) {
    FaultEvent event =
        usual.faults().stream()
            .filter(each -> each.fault() == Fault.STRANDED)
            .findFirst()
            .orElse(null);
    if (event == null) {
      return usual;
    }
    SplittableRandom random = RunConfigDraw.stream(usual.seed(), "stranded");
    List<Long> members = new ArrayList<>();
    usual.view().members().forEach(member -> members.add(1L << member.replica()));
    Collections.shuffle(members, new Random(random.nextLong()));
    long victim = members.remove(0);
    long returns = usual.healAt() * 3 / 4;
    List<FaultEvent> faults = new ArrayList<>();
    long others = (1L << usual.machines()) - 1 & ~victim;
    faults.add(new FaultEvent(0, Fault.STRANDED, 0, 0, victim, 0, event.amount()));
    faults.add(new FaultEvent(1, Fault.ISOLATION, event.at(), returns, victim, others, 0));
    long damaged = returns - usual.timing().requestTimeout() / 8;
    faults.add(new FaultEvent(2, Fault.CHECKPOINT_ROT, damaged, returns, members.remove(0), 0, 0));
    for (int i = 0; i < usual.view().faults(); i++) {
      faults.add(
          new FaultEvent(faults.size(), Fault.GONE, damaged, Long.MAX_VALUE, members.get(i), 0, 0));
    }
    return usual.withAdversaries(new TreeMap<>(), usual.clientAdversaries()).withFaults(faults);
  }
}
