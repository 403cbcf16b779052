package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.ALICE;
import static dev.lockstep.simulator.check.CheckFixture.MALLORY;
import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.batch;
import static dev.lockstep.simulator.check.CheckFixture.delivery;
import static dev.lockstep.simulator.check.CheckFixture.request;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message.Push;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.Sighting.Delivered;
import dev.lockstep.simulator.Sighting.Proved;
import dev.lockstep.simulator.Sighting.Pushed;
import dev.lockstep.simulator.Sighting.Replied;
import org.junit.jupiter.api.Test;

class PushCheckerTest {
  private final PushChecker checker = new PushChecker();

  /** Each instance adds 5 to an even register. */
  private void deliver(long instance) {
    Request add = request(ALICE, 7, instance, KvOperation.add(2, 5));
    checker.saw(0, new Delivered(1, delivery(batch(instance, 0, Digest.ZERO, add), add)));
  }

  private static Push push(long instance, int index, long result) {
    return new Push(instance, 0, index, new Bytes(new Encoder().i64(result).toByteArray()));
  }

  @Test
  void acceptsWhatTheLogProduces() {
    deliver(1);
    deliver(2);
    assertThatCode(
            () -> {
              checker.saw(0, new Replied(1, ALICE, push(2, 0, 10)));
              checker.saw(0, new Pushed(ALICE, push(1, 0, 5)));
            })
        .doesNotThrowAnyException();
  }

  @Test
  void findsAnotherPayloadPlaceOrClient() {
    deliver(1);
    assertViolation("PUSH", () -> checker.saw(0, new Pushed(ALICE, push(1, 0, 6))));
    assertViolation("PUSH", () -> checker.saw(0, new Pushed(ALICE, push(1, 1, 5))));
    assertViolation("PUSH", () -> checker.saw(0, new Pushed(ALICE, push(2, 0, 10))));
    assertViolation("PUSH", () -> checker.saw(0, new Pushed(MALLORY, push(1, 0, 5))));
    assertViolation("PUSH", () -> checker.saw(0, new Replied(2, ALICE, push(1, 0, 6))));
  }

  @Test
  void judgesAPushAheadOfTheLogWhenTheLogGetsThere() {
    checker.saw(0, new Proved(2, 2));
    checker.saw(0, new Replied(2, ALICE, push(1, 0, 5)));
    checker.saw(0, new Replied(2, ALICE, push(2, 0, 11)));
    deliver(1);
    assertViolation("PUSH", () -> deliver(2));
  }
}
