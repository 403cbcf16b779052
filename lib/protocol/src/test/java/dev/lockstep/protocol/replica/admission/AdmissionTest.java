package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.RequestCarrier;
import dev.lockstep.protocol.replica.requests.ChangeAllowance;
import dev.lockstep.protocol.replica.requests.LeaderTrial;
import dev.lockstep.protocol.replica.requests.Relays;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TentativeRule;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which requests are believed to be their clients' own, and what follows when they wait. */
class AdmissionTest {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final ClientId BOB = new ClientId(0, 2);
  private static final View VOUCHED = Views.byzantine(4, 1, 4);
  private static final View SIGNED =
      Views.with(VOUCHED, Views.limits(View.RequestAuthentication.SIGNED));

  private PartFixture facts;
  private LeaderTrial trial;
  private Admission admission = at(VOUCHED);

  private Admission at(View view) {
    facts = PartFixture.voting(1, view);
    trial = new LeaderTrial(facts.pool, ProgressRule.STANDARD);
    ReplyCache held = new ReplyCache(view.limits());
    Replies replies = new Replies(1, facts.views, facts.log, facts.voice, held, facts);
    admission =
        new Admission(
            facts.views,
            facts.clock,
            facts.out,
            facts.log,
            facts.window,
            facts.peers,
            facts.regency,
            facts.costs,
            new RequestCarrier(facts.out, facts.costs),
            facts.timeouts,
            facts.pool,
            trial,
            new Relays(ProgressRule.STANDARD),
            facts.sessions,
            replies,
            facts.suspicions::add,
            new RequestChecks(facts.genesis, facts.views, facts.out, facts.costs, facts, 1 << 20),
            new ReadBarrier(
                facts.clock,
                facts.out,
                facts.window,
                facts.voice,
                facts.timeouts,
                held,
                replies,
                new StaleReads(facts.clocks, facts.peers),
                new RequestBudgets(2, 1 << 20, 1, 1),
                TentativeRule.STANDARD,
                facts),
            new ChangeAllowance(facts.pool, facts.sessions, request -> false));
    return admission;
  }

  private static Request open(ClientId client) {
    return new Request(
        Request.Kind.OPEN,
        client,
        0,
        0,
        new OpenSession(1, PartFixture.WALL + 30_000_000, 0).encode(),
        Bytes.EMPTY);
  }

  private static Request read(int sequence) {
    return new Request(
        Request.Kind.UNORDERED, ALICE, 1, sequence, new Bytes(new byte[1]), Bytes.EMPTY);
  }

  private void sends(ClientId client, Request request) {
    admission.onClientRequest(client, new Message.ClientRequest(request, -1));
  }

  @Test
  void aTrialBeginsWithTheBacklogOnlyInByzantineMode() {
    for (View view : List.of(VOUCHED, Views.crash(3, 1, 4))) {
      at(view);
      sends(ALICE, open(ALICE));
      facts.sent.clear();
      trial.nextPeriod(true);
      admission.forwardBacklog();
      assertThat(facts.sent).hasSize(view.byzantine() ? 1 : 0);
    }
  }

  @Test
  void aClientSpeaksForItselfOnly() {
    sends(BOB, open(ALICE));
    assertThat(facts.counted).containsExactly(Event.BAD_REQUEST);
    assertThat(facts.pool.pendingCount()).isZero();
    sends(ALICE, open(ALICE));
    assertThat(facts.pool.pendingCount()).isEqualTo(1);
  }

  /** RULES 11: a correct client counts the window from the first request that is not answered. */
  @Test
  void whatIsBeyondTheWindowOfItsSessionIsNoRequestOfACorrectClient() {
    int window = VOUCHED.limits().sessionWindow();
    for (long answered : new long[] {0, 7}) {
      facts.counted.clear();
      Request last = ordered(answered + window);
      admission.onClientRequest(ALICE, new Message.ClientRequest(last, -1, answered, false));
      assertThat(facts.counted).isEmpty();
      Request beyond = ordered(answered + window + 1);
      admission.onClientRequest(ALICE, new Message.ClientRequest(beyond, -1, answered, false));
      assertThat(facts.counted).containsExactly(Event.BAD_REQUEST);
    }
    admission.onClientRequest(
        ALICE, new Message.ClientRequest(ordered(Long.MAX_VALUE), -1, Long.MIN_VALUE, false));
    assertThat(facts.counted).hasSize(2);
  }

  @Test
  void peerCannotHaveRepliesRepeatedWithoutLimit() {
    Request over = ordered(1);
    Message.Vouched vouched = new Message.Vouched(Collections.nCopies(64, over.reference()));
    facts.deliverUpTo(1);

    for (int i = 0; i < 100; i++) {
      admission.onVouched(2, vouched);
    }

    assertThat(facts.replies).hasSize(1_024);
    assertThat(facts.counted).as("a correct peer may name as many").isEmpty();
  }

  private static Request ordered(long sequence) {
    return new Request(Request.Kind.ORDERED, ALICE, 1, sequence, Bytes.EMPTY, Bytes.EMPTY);
  }

  /** RULES 12: of f+1 that vouch one is correct; a body that was asked for is nobody's word. */
  @Test
  void aRequestOfPeersIsBelievedWhenOneCorrectVouches() {
    Request request = open(ALICE);
    admission.onBodies(0, new Message.RequestBodies(List.of(request)));
    admission.onForwarded(2, new Message.Forwarded(List.of(request)));
    assertThat(facts.pool.isPending(request.digest())).isFalse();
    admission.onForwarded(3, new Message.Forwarded(List.of(request)));
    assertThat(facts.pool.isPending(request.digest())).isTrue();
  }

  @Test
  void whereRequestsAreSignedTheirSignatureDecides() {
    at(SIGNED);
    Request request = open(ALICE);
    admission.onForwarded(2, new Message.Forwarded(List.of(request)));
    admission.onForwarded(3, new Message.Forwarded(List.of(request)));
    assertThat(facts.checks).hasSize(2);
    admission.onVerified(2, request, false);
    assertThat(facts.counted).containsExactly(Event.BAD_SIGNATURE);
    assertThat(facts.pool.isPending(request.digest())).isFalse();
    admission.onVerified(3, request, true);
    assertThat(facts.pool.isPending(request.digest())).isTrue();
  }

  /** RULES 13: a replica that cannot vote for want of a vouch gets it as soon as there is one. */
  @Test
  void whoAskedForAVouchGetsItWhenTheClientComes() {
    Request request = open(ALICE);
    facts.pool.rememberAsker(request.digest(), 3);
    sends(ALICE, request);
    assertThat(facts.sent)
        .containsExactly(
            new PartFixture.Sent(3, new Message.Vouched(List.of(request.reference()))));
  }

  /**
   * A client needs the answers of a quorum, and may reach fewer than that; also to learn that its
   * session is over (seed 33004243).
   */
  @Test
  void whatIsOverIsPassedOnForTheAnswersOfTheOthers() {
    Request over = new Request(Request.Kind.ORDERED, ALICE, 1, 1, Bytes.EMPTY, Bytes.EMPTY);
    sends(ALICE, over);
    assertThat(facts.sent).isEmpty();
    admission.onClientRequest(ALICE, new Message.ClientRequest(over, -1, 0, true));
    assertThat(facts.sent)
        .containsExactly(
            new PartFixture.Sent(PartFixture.ALL, new Message.Forwarded(List.of(over))));
  }

  /** The leader may never have heard of it: at first that is nobody's fault. */
  @Test
  void aRequestThatWaitsIsPassedOnBeforeTheLeaderIsSuspected() {
    sends(ALICE, open(ALICE));
    facts.advance(admission.nextDeadline() - facts.clock.now());
    admission.onTime();
    assertThat(facts.sent)
        .containsExactly(
            new PartFixture.Sent(PartFixture.ALL, new Message.Forwarded(List.of(open(ALICE)))));
    assertThat(facts.suspicions).isEmpty();
    // Others have it too: a client that tells one replica only deposes no leader.
    admission.onForwarded(2, new Message.Forwarded(List.of(open(ALICE))));
    admission.onForwarded(3, new Message.Forwarded(List.of(open(ALICE))));
    facts.advance(admission.nextDeadline() - facts.clock.now());
    admission.onTime();
    assertThat(facts.suspicions).hasSize(1);
  }

  @Test
  void readsAreAnsweredWithinBoundsAndNotFromAnyState() {
    for (int i = 1; i <= 3; i++) {
      sends(ALICE, read(i));
    }
    assertThat(facts.reads).hasSize(2);
    assertThat(facts.replies)
        .singleElement()
        .isInstanceOfSatisfying(
            Message.Reply.class, reply -> assertThat(reply.outcome()).isEqualTo(Outcome.BUSY));
    facts.voice.learn();
    sends(BOB, read(4));
    assertThat(facts.reads).hasSize(2);
    assertThat(facts.replies).hasSize(1);
  }

  @Test
  void aVouchByNameCountsOnceTheBodyIsHere() {
    Request request = open(ALICE);
    Message.Vouched vouched =
        new Message.Vouched(List.of(request.reference(), request.reference()));
    admission.onVouched(2, vouched);
    assertThat(facts.takeSent())
        .containsExactly(new Message.FetchRequests(List.of(request.digest()), false));
    admission.onForwarded(2, new Message.Forwarded(List.of(request)));
    admission.onVouched(2, vouched);
    assertThat(facts.pool.pendingCount()).isZero();
    admission.onVouched(3, vouched);
    assertThat(facts.pool.pendingCount()).isOne();
    assertThat(facts.sent).isEmpty();
  }
}
