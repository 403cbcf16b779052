package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.ALICE;
import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.batch;
import static dev.lockstep.simulator.check.CheckFixture.delivery;
import static dev.lockstep.simulator.check.CheckFixture.request;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message.Reply;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.simulator.Sighting.Delivered;
import dev.lockstep.simulator.Sighting.Issued;
import dev.lockstep.simulator.Sighting.Replied;
import dev.lockstep.simulator.Sighting.Worked;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyCheckerTest {
  private final ReplyChecker checker = new ReplyChecker(CheckFixture.four(1));
  private final Request add = request(ALICE, 7, 1, KvOperation.add(1, 5));
  private final Request late = request(ALICE, 7, 2, KvOperation.add(1, 5));

  ReplyCheckerTest() {
    checker.saw(0, new Issued(ALICE, true, add));
    checker.saw(0, new Issued(ALICE, true, late));
  }

  private void deliver(long at, Request... requests) {
    checker.saw(0, new Delivered(1, delivery(batch(at, 0, Digest.ZERO, requests), requests)));
  }

  private static Bytes number(long value) {
    return new Bytes(new Encoder().i64(value).toByteArray());
  }

  private void say(Request to, Outcome outcome, Bytes result, long instance) {
    checker.saw(
        0,
        new Replied(
            2,
            ALICE,
            new Reply(
                0,
                to.session(),
                to.sequence(),
                to.digest(),
                outcome,
                ResultDigest.of(outcome, result),
                result,
                instance)));
  }

  @Test
  void acceptsTheTruth() {
    deliver(1, add);
    say(add, Outcome.EXECUTED, number(5), 1);
    say(add, Outcome.FORGOTTEN, Bytes.EMPTY, 1);
    say(late, Outcome.BUSY, Bytes.EMPTY, 1);
    say(late, Outcome.EXPIRED, Bytes.EMPTY, 1);
  }

  @Test
  void findsAWrongResultOfOneReplicaAndAWrongInstance() {
    deliver(1, add);
    deliver(2);
    assertViolation("I15", () -> say(add, Outcome.EXECUTED, number(6), 1));
    assertViolation("I15", () -> say(add, Outcome.EXECUTED, number(5), 2));
  }

  @Test
  void findsAnswersToWhatWasNeverExecuted() {
    deliver(1, add);
    assertViolation("I15", () -> say(late, Outcome.EXECUTED, number(10), 1));
    assertViolation("I15", () -> say(late, Outcome.FORGOTTEN, Bytes.EMPTY, 1));
    assertViolation("I15", () -> say(late, Outcome.CONFLICT, Bytes.EMPTY, 1));
    assertViolation("I15", () -> say(add, Outcome.CONFLICT, Bytes.EMPTY, 1));
  }

  @Test
  void findsThatWhatExpiredIsExecutedAfterAll() {
    deliver(1, add);
    say(late, Outcome.EXPIRED, Bytes.EMPTY, 1);
    assertViolation("I15", () -> deliver(2, late));
  }

  @Test
  void findsTwoSessionsOfOneOpen() {
    Request open =
        new Request(Request.Kind.OPEN, ALICE, 0, 0, new Bytes(new byte[24]), Bytes.EMPTY);
    checker.saw(0, new Issued(ALICE, true, open));
    say(open, Outcome.OPENED, new OpenedResult(65_536, -1, List.of()).encode(), 1);
    say(open, Outcome.OPENED, new OpenedResult(65_536, -1, List.of()).encode(), 4);
    assertViolation(
        "I15",
        () -> say(open, Outcome.OPENED, new OpenedResult(65_537, -1, List.of()).encode(), 1));
  }

  @Test
  void findsWhoHasMoreThanItsShareOfAReplica() {
    WorkChecker work = new WorkChecker();
    work.saw(1, new Worked(1, 0, 300_000));
    assertViolation("I16", () -> work.saw(2, new Worked(1, 0, 500_000)));
  }
}
