package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.four;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.simulator.Sighting.Started;
import dev.lockstep.simulator.Sighting.Truncated;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replica 1 keeps a checkpoint of instance 10 and drops the beginning of its log. */
class RestartCheckerTest {
  private final RestartChecker checker = new RestartChecker(four(1));

  private void start(StartState.Kind kind, Checkpoint found) {
    checker.saw(2, new Started(1, new StartState(kind, List.of(), found)));
  }

  @Test
  void acceptsWhatAStartCanGoOnFrom() {
    checker.saw(1, new Truncated(1, 10, 11));
    start(StartState.Kind.INTACT, new Checkpoint(10, Bytes.EMPTY, 0, List.of()));
    start(StartState.Kind.LOST, null);
    start(StartState.Kind.INTACT, null);
  }

  @Test
  void findsAStartWithoutACheckpoint() {
    checker.saw(1, new Truncated(1, 10, 11));
    assertViolation("D1", () -> start(StartState.Kind.INTACT, null));
  }

  @Test
  void findsALogThatWasCutTooFar() {
    assertViolation("D1", () -> checker.saw(1, new Truncated(1, 10, 12)));
    assertViolation("D1", () -> checker.saw(1, new Truncated(1, 0, 2)));
  }
}
