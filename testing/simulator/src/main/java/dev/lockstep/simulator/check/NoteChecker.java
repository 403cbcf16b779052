package dev.lockstep.simulator.check;

import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Attested;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * NOTE: no two valid notes contradict each other, also across restarts. The f faulty replicas sign
 * anything, so the signature of one correct replica already makes a note valid.
 */
@NullMarked
public final class NoteChecker implements Observer {
  private final Map<Long, Attested> notes = new HashMap<>();

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Attested seen) {
      Attested first = notes.putIfAbsent(seen.instance(), seen);
      if (first != null && !first.stateHash().equals(seen.stateHash())) {
        throw new Violation(
            "NOTE",
            "replica %d attests the state %s after instance %d, and replica %d attested %s"
                .formatted(
                    seen.replica(),
                    seen.stateHash(),
                    seen.instance(),
                    first.replica(),
                    first.stateHash()));
      }
    }
  }
}
