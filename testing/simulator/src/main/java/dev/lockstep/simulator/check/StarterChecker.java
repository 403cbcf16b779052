package dev.lockstep.simulator.check;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * I25: in crash mode, a replica sends its STOPDATA of a regency to one starter only (RULES 33). A
 * second one breaks agreement only if both find a quorum and their SYNCs then differ, which is
 * rare.
 */
@NullMarked
final class StarterChecker implements Observer {
  /** A replica that lost its votes has a new incarnation, and cannot know what it sent before. */
  private record Entry(int replica, long incarnation, long regency) {}

  private final boolean isCrashMode;
  private final Map<Entry, Integer> starters = new HashMap<>();

  StarterChecker(CheckContext context) {
    isCrashMode = !new Groups(context).isByzantineMode();
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (isCrashMode
        && sighting instanceof Sighting.Sent seen
        && seen.message() instanceof Message.StopData data) {
      Testimony core = data.testimony().core();
      int first =
          starters.computeIfAbsent(
              new Entry(seen.from(), core.incarnation(), core.regency()), any -> seen.to());
      if (first != seen.to()) {
        throw new Violation(
            "I25",
            "replica %d sends its STOPDATA of regency %d to %d and to %d"
                .formatted(seen.from(), core.regency(), first, seen.to()));
      }
    }
  }
}
