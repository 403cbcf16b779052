package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.SECOND;
import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.batch;
import static dev.lockstep.simulator.check.CheckFixture.certificate;
import static dev.lockstep.simulator.check.CheckFixture.put;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Sighting;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ComplaintCheckerTest {
  private static final long LATE = SECOND / 4;
  private static final long TIMELY = SECOND / 25;

  private final ComplaintChecker checker =
      new ComplaintChecker(
          new Surroundings(SECOND / 10, SECOND, 0, Set.of(0), false, true, (from, to) -> 0));
  private long now;
  private int sequence;

  /** For so many seconds, replica 1 delivers one request after the other. */
  private void deliver(int seconds, long waited) {
    for (long end = now + seconds * SECOND; now < end; ) {
      Request request = put(++sequence);
      checker.saw(now, new Sighting.Issued(request.client(), true, request));
      now += waited;
      Batch batch = batch(sequence, 0, Digest.ZERO, request);
      Record decided =
          new Record.Decided(batch, certificate(sequence, 0, batch.digest()), List.of(request));
      checker.saw(now, new Sighting.Persisting(1, 0, decided));
    }
  }

  private void complain() {
    checker.saw(now, new Sighting.Complained(1, 0));
  }

  @Test
  void allowsComplaintsThatKeepTheirPauses() {
    for (int seconds : List.of(3, 10, 20, 40)) {
      deliver(seconds, LATE);
      assertThatCode(this::complain).doesNotThrowAnyException();
    }
  }

  @Test
  void findsAComplaintAfterTwoLateSeconds() {
    deliver(2, LATE);
    assertViolation("V9", this::complain);
  }

  @Test
  void findsAScoreThatOutlastsTheLeader() {
    deliver(3, LATE);
    checker.saw(now, new Sighting.Installed(1));
    deliver(1, LATE);
    assertViolation("V9", this::complain);
  }

  @Test
  void findsAScoreThatOutlastsTimelySeconds() {
    deliver(3, LATE);
    deliver(8, TIMELY);
    deliver(1, LATE);
    assertViolation("V9", this::complain);
  }

  @Test
  void findsAPauseThatDoesNotDouble() {
    deliver(3, LATE);
    complain();
    deliver(10, LATE);
    complain();
    deliver(19, LATE);
    assertViolation("V9", this::complain);
  }

  @Test
  void findsALeaderThatComplainsOfItself() {
    deliver(3, LATE);
    assertViolation("V9", () -> checker.saw(now, new Sighting.Complained(1, 1)));
  }
}
