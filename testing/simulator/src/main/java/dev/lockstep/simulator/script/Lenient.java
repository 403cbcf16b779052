package dev.lockstep.simulator.script;

import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A checker whose findings of some checks are ignored. */
@NullMarked
record Lenient(Observer checker, Set<String> ignored) implements Observer {
  @Override
  public void saw(long now, Sighting sighting) {
    try {
      checker.saw(now, sighting);
    } catch (Violation found) {
      if (!ignored.contains(found.check())) {
        throw found;
      }
    }
  }

  @Override
  public boolean isSettled() {
    return checker.isSettled();
  }
}
