package dev.lockstep.simulator.check;

import dev.lockstep.protocol.port.StartState;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Started;
import dev.lockstep.simulator.Sighting.Truncated;
import dev.lockstep.simulator.Violation;

/**
 * D1: whatever the moment of a crash, a replica whose storage is intact finds a checkpoint once it
 * has dropped the beginning of its log, and the log goes on from the oldest that it keeps: newer
 * ones may be damaged. Else a crash of all at once could lose what was acknowledged.
 */
public final class RestartChecker implements Observer {
  private final boolean[] truncated;

  public RestartChecker(CheckContext context) {
    truncated = new boolean[Groups.REPLICAS];
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Started seen) {
      started(seen.replica(), seen.state());
    } else if (sighting instanceof Truncated seen) {
      truncated(seen);
    } else if (sighting instanceof Sighting.Damaged seen) {
      truncated[seen.replica()] = false;
    }
  }

  private void truncated(Truncated seen) {
    truncated[seen.replica()] |= seen.firstDecision() > 1;
    if (seen.firstDecision() > seen.checkpoint() + 1) {
      throw new Violation(
          "D1",
          "replica "
              + seen.replica()
              + " keeps a checkpoint of "
              + seen.checkpoint()
              + " and the decisions from "
              + seen.firstDecision()
              + " on only");
    }
  }

  private void started(int replica, StartState state) {
    if (state.kind() == StartState.Kind.LOST) {
      truncated[replica] = false;
    } else if (truncated[replica] && state.checkpoint() == null) {
      throw new Violation(
          "D1", "replica " + replica + " has dropped its log and finds no checkpoint");
    }
  }
}
