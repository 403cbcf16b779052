package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.crash;
import static dev.lockstep.simulator.check.CheckFixture.four;
import static dev.lockstep.simulator.check.CheckFixture.stopData;

import dev.lockstep.simulator.Sighting.Sent;
import org.junit.jupiter.api.Test;

class StarterCheckerTest {
  private static void send(StarterChecker checker, int from, int to, long regency) {
    checker.saw(0, new Sent(from, to, stopData(regency, from, 0)));
  }

  @Test
  void findsASecondStarterOfOneSenderAndRegency() {
    StarterChecker checker = new StarterChecker(crash(1));
    send(checker, 0, 1, 1);
    send(checker, 0, 1, 1);
    send(checker, 2, 0, 1);
    send(checker, 0, 2, 2);
    assertViolation("I25", () -> send(checker, 0, 2, 1));
  }

  @Test
  void acceptsBothStartersInByzantineMode() {
    StarterChecker checker = new StarterChecker(four(1));
    send(checker, 1, 2, 1);
    send(checker, 1, 3, 1);
  }
}
