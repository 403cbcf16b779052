package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 6. */
class DecisionLogTest {
  private static Batch batch(long instance, long time) {
    return new Batch(new Batch.Header(0, instance, time, Digest.ZERO, 0, Digest.ZERO), List.of());
  }

  private static Certificate certificate(Batch batch, long regency) {
    return new Certificate(batch.instance(), regency, batch.digest(), List.of());
  }

  private static DecisionLog log(long... times) {
    DecisionLog log = new DecisionLog(1, Long.MAX_VALUE, true);
    for (int i = 0; i < times.length; i++) {
      Batch batch = batch(i + 1, times[i]);
      log.append(batch, certificate(batch, 0), List.of());
    }
    return log;
  }

  @Test
  void startsWithNothing() {
    DecisionLog log = new DecisionLog(1, Long.MAX_VALUE, true);
    assertThat(log.last()).isZero();
    assertThat(log.header(0)).isEqualTo(Digest.ZERO);
    assertThat(log.header(-7)).isEqualTo(Digest.ZERO);
    assertThat(log.entryOrNull(1)).isNull();
    assertThat(log.certificateOrNull(1)).isNull();
    assertThatThrownBy(() -> log.header(1)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void countsInstancesFromOne() {
    DecisionLog log = log(10, 20);
    assertThat(log.last()).isEqualTo(2);
    assertThat(log.entryOrNull(1).batch()).isEqualTo(batch(1, 10));
    assertThat(log.entryOrNull(2).batch()).isEqualTo(batch(2, 20));
    assertThat(log.entryOrNull(2).certificate().instance()).isEqualTo(2);
  }

  /** header(t) = H(t, header(t-1), d); written out here, since other implementations must agree. */
  @Test
  void headersAreAChain() {
    DecisionLog log = log(10, 20);
    Digest first =
        new Encoder()
            .label("LOCKSTEP-HEADER")
            .i64(1)
            .digest(Digest.ZERO)
            .digest(batch(1, 10).digest())
            .hash();
    Digest second =
        new Encoder()
            .label("LOCKSTEP-HEADER")
            .i64(2)
            .digest(first)
            .digest(batch(2, 20).digest())
            .hash();
    assertThat(log.header(1)).isEqualTo(first);
    assertThat(log.header(2)).isEqualTo(second);
    assertThat(log.header(2)).isEqualTo(second);
  }

  @Test
  void aHeaderCoversAllThatWasBefore() {
    assertThat(log(10, 20, 30).header(3)).isEqualTo(log(10, 20, 30).header(3));
    assertThat(log(10, 20, 30).header(3)).isNotEqualTo(log(11, 20, 30).header(3));
    assertThat(log(10, 20, 30).header(3)).isNotEqualTo(log(10, 20, 31).header(3));
  }

  /** RULES 8: certificates differ from replica to replica, headers must not. */
  @Test
  void aHeaderDoesNotCoverCertificates() {
    DecisionLog log = new DecisionLog(1, Long.MAX_VALUE, true);
    log.append(batch(1, 10), certificate(batch(1, 10), 7), List.of());
    assertThat(log.header(1)).isEqualTo(log(10).header(1));
  }

  /** Whole decisions within the budget, headers and certificates of the last 2W whatever it is. */
  @Test
  void whatIsHeldIsBounded() {
    long budget = 100_000;
    DecisionLog log = new DecisionLog(3, budget, true);
    for (int i = 1; i <= 10_000; i++) {
      Batch batch = batch(i, i);
      log.append(batch, certificate(batch, 0), List.of());
      assertThat(log.entryOrNull(i).batch()).isEqualTo(batch);
    }
    assertThat(log.last()).isEqualTo(10_000);
    long held = log.last() - log.first() + 1;
    assertThat(held).isBetween(100L, budget / 512);
    for (long t = log.first(); t <= log.last(); t++) {
      assertThat(log.entryOrNull(t).batch().instance()).isEqualTo(t);
    }
    assertThat(log.entryOrNull(log.first() - 1)).isNull();
    assertThat(log.certificateOrNull(9_995).instance()).isEqualTo(9_995);
    assertThat(log.certificateOrNull(9_994)).isNull();
  }

  @Test
  void theLastDecisionIsHeldHoweverLargeItIs() {
    DecisionLog log = new DecisionLog(2, 1, true);
    for (int i = 1; i <= 9; i++) {
      log.append(batch(i, i), certificate(batch(i, i), 0), List.of());
    }
    assertThat(log.first()).isEqualTo(9);
    assertThat(log.entryOrNull(9)).isNotNull();
    assertThat(log.header(6)).isNotEqualTo(log.header(7));
  }

  /** Others may lack them, and nobody else could prove a state to them (F29). */
  @Test
  void theLastWindowIsHeldWhereNothingIsStored() {
    DecisionLog log = new DecisionLog(3, 1, false);
    for (int i = 1; i <= 9; i++) {
      log.append(batch(i, i), certificate(batch(i, i), 0), List.of());
    }
    assertThat(log.firstGivable()).isEqualTo(7);
    assertThat(log.entryOrNull(7)).isNotNull();
  }

  /** Instances 1 to 3 are delivered, and then a state of instance 4 is installed. W is 3. */
  private static DecisionLog passedByAState() {
    DecisionLog log = new DecisionLog(3, 1, false);
    for (int i = 1; i <= 3; i++) {
      log.append(batch(i, i), certificate(batch(i, i), 0), List.of());
    }
    log.restore(
        4,
        List.of(Digest.ZERO, Digest.ZERO, Digest.ZERO),
        List.of(
            certificate(batch(2, 2), 0), certificate(batch(3, 3), 0), certificate(batch(4, 4), 1)));
    return log;
  }

  /** Trace F92. */
  @Test
  void decisionsThatAStateHasPassedStayWhileTheyAreOfTheLastWindow() {
    DecisionLog log = passedByAState();
    assertThat(log.passedOrNull(1)).isNull();
    assertThat(log.passedOrNull(2).batch()).isEqualTo(batch(2, 2));
    log.append(batch(5, 5), certificate(batch(5, 5), 1), List.of());
    assertThat(log.passedOrNull(2)).isNull();
    assertThat(log.passedOrNull(3).batch()).isEqualTo(batch(3, 3));
  }

  @Test
  void onlyTheCertifiedValueOfAPassedInstanceIsADecision() {
    DecisionLog log = passedByAState();
    log.keepPassed(batch(4, 99), List.of());
    assertThat(log.passedOrNull(4)).isNull();
    log.keepPassed(batch(4, 4), List.of());
    assertThat(log.passedOrNull(4).batch()).isEqualTo(batch(4, 4));
    assertThat(log.passedOrNull(4).certificate()).isEqualTo(certificate(batch(4, 4), 1));
  }

  /** A replica may vote for a value that a leader change has bound before it has the bodies. */
  @Test
  void aPassedValueIsOnlyKeptWithAllItsBodies() {
    Request body =
        new Request(Request.Kind.ORDERED, new ClientId(9, 1), 1, 1, Bytes.EMPTY, Bytes.EMPTY);
    Batch value = new Batch(batch(1, 1).header(), List.of(body.reference()));
    DecisionLog log = new DecisionLog(1, 1, true);
    log.restore(1, List.of(Digest.ZERO), List.of(certificate(value, 0)));

    log.keepPassed(value, List.of());
    assertThat(log.passedOrNull(1)).isNull();
    log.keepPassed(value, List.of(body));
    assertThat(log.passedOrNull(1).bodies()).containsExactly(body);
  }

  /** Each decision weighs 512 bytes. */
  private static void appendMebibytes(DecisionLog log, int count) {
    for (int i = 0; i < count * 2048; i++) {
      Batch batch = batch(log.last() + 1, 1);
      log.append(batch, certificate(batch, 0), List.of());
    }
  }

  @Test
  void withoutStorageTheNewestCheckpointCanBeFollowed() {
    DecisionLog log = new DecisionLog(1, 1, false);
    appendMebibytes(log, 1);
    long checkpoint = log.last();
    log.onCheckpointBegun();
    appendMebibytes(log, 7);
    log.onCheckpoint(checkpoint, 100);
    assertThat(log.needsCheckpoint()).isFalse();
    appendMebibytes(log, 1);
    assertThat(log.needsCheckpoint()).isTrue();
    log.onCheckpointBegun();
    appendMebibytes(log, 8);
    assertThat(log.firstGivable()).isEqualTo(checkpoint + 1);
    appendMebibytes(log, 1);
    assertThat(log.firstGivable()).as("memory stays bounded").isGreaterThan(checkpoint + 1);
  }

  /** Trace F93. */
  @Test
  void withoutStorageAPeerHoldsOlderDecisionsWithinTheSameBound() {
    DecisionLog log = new DecisionLog(1, 1, false);
    log.setFirstHeld(1);
    appendMebibytes(log, 15);
    long checkpoint = log.last();
    log.onCheckpoint(checkpoint, 100);
    appendMebibytes(log, 1);
    assertThat(log.firstGivable()).isOne();
    appendMebibytes(log, 1);
    assertThat(log.firstGivable()).isEqualTo(2049);
    log.setFirstHeld(Long.MAX_VALUE);
    appendMebibytes(log, 1);
    assertThat(log.firstGivable()).isEqualTo(checkpoint + 1);
  }
}
