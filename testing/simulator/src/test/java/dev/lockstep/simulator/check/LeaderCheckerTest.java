package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.SECOND;
import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.batch;
import static dev.lockstep.simulator.check.CheckFixture.delivery;
import static dev.lockstep.simulator.check.CheckFixture.put;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaderCheckerTest {
  private static final long TIMEOUT = SECOND / 10;
  private static final long TERM = 10 * SECOND;

  private LeaderChecker checker;
  private long now;

  private void start(long term, Set<Integer> faulty, Integer... weights) {
    Limits limits =
        Limits.defaults(View.RequestAuthentication.SIGNED)
            .with(Policy.DEFAULT.withLeaders(false, term));
    View view = View.genesis(View.Mode.BYZANTINE, 4, List.of(weights), 1, limits);
    checker =
        new LeaderChecker(
            CheckFixture.context(view),
            new Surroundings(TIMEOUT, SECOND, 0, faulty, false, true, (from, to) -> 0));
    calmFor(SECOND, TIMEOUT);
  }

  private void calmFor(long micros, long timeout) {
    for (long end = now + micros; now < end; now += TIMEOUT / 2) {
      checker.saw(now, new Sighting.Polled(true, timeout));
    }
  }

  private void promise(long regency) {
    checker.saw(now, new Sighting.Persisting(1, 0, new Record.Promised(regency)));
  }

  @Test
  void findsASuspicionOfACorrectLeader() {
    start(0, Set.of(), 1, 1, 1, 1);
    assertViolation("V7", () -> checker.saw(now, new Sighting.Suspected(1, 0, 0)));
  }

  @Test
  void allowsASuspicionOfAFaultyOne() {
    start(0, Set.of(0), 1, 1, 1, 1);
    assertThatCode(() -> checker.saw(now, new Sighting.Suspected(1, 0, 0)))
        .doesNotThrowAnyException();
  }

  @Test
  void allowsASuspicionOnlyIfEveryQuorumHasAFaultyMember() {
    start(0, Set.of(2), 1, 1, 1, 1);
    assertViolation("V7", () -> checker.saw(now, new Sighting.Suspected(1, 0, 0)));
    start(0, Set.of(2, 3), 1, 1, 1, 1);
    assertThatCode(() -> checker.saw(now, new Sighting.Suspected(1, 0, 0)))
        .doesNotThrowAnyException();
  }

  @Test
  void findsATermThatEndsEarly() {
    start(TERM, Set.of(), 1, 1, 1, 1);
    assertViolation("V7", () -> promise(1));
  }

  @Test
  void findsATermThatDoesNotEnd() {
    start(TERM, Set.of(), 1, 1, 1, 1);
    checker.saw(now, new Sighting.Delivered(1, delivery(batch(1, 0, Digest.ZERO, put(1)), put(1))));
    calmFor(TERM, TIMEOUT);
    assertViolation("V7", () -> calmFor(SECOND, TIMEOUT));
  }

  @Test
  void findsATermThatGoesToALightMember() {
    start(TERM, Set.of(), 2, 1, 2, 1, 1);
    calmFor(TERM, TIMEOUT);
    assertViolation("V7", () -> promise(1));
  }

  @Test
  void findsABackOffThatOutlastsIdleTime() {
    start(0, Set.of(), 1, 1, 1, 1);
    calmFor(10 * SECOND, 2 * TIMEOUT);
    assertViolation("V7", () -> calmFor(10 * SECOND, 2 * TIMEOUT));
  }
}
