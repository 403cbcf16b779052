package dev.lockstep.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import dev.lockstep.protocol.view.Views;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What one replica or client can make a correct replica hold, send and compute. */
class PeerCostsTest {
  private static final int W = 8;

  private final View view = Views.byzantine(4, 1, W);

  private static Request request(long client, long session, int bytes) {
    return new Request(
        Request.Kind.ORDERED,
        new ClientId(7, client),
        session,
        1,
        new Bytes(new byte[bytes]),
        Bytes.EMPTY);
  }

  private static long weight(List<Request> requests) {
    return requests.stream().mapToLong(Request::weight).sum();
  }

  // -------- signatures

  /** Bound: one for each instance of the window in the regency that is installed. */
  @Test
  void acceptsOfAscendingRegenciesDoNotFillTheQueueOfSignatures() {
    ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    for (long t = 1; t <= 100; t++) {
      for (long regency = 0; regency < 500; regency++) {
        Digest digest = new Digest(regency, 6, 6, 6);
        victim.receive(3, new Message.Accept(t, regency, digest, new Bytes(new byte[64])));
      }
    }
    assertThat(victim.acceptsToVerify).isEqualTo(W);
  }

  /** However often it is repeated, one that was wrong once is not looked at again. */
  @Test
  void aWrongAcceptIsCheckedOnce() {
    ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    for (int i = 0; i < 500; i++) {
      victim.receive(3, new Message.Accept(1, 0, new Digest(i, 6, 6, 6), Bytes.EMPTY));
    }
    assertThat(victim.acceptsToVerify).isEqualTo(1);
  }

  private static List<Request> rubbish(int requests) {
    List<Request> rubbish = new ArrayList<>();
    for (int i = 0; i < requests; i++) {
      rubbish.add(request(1, (1L << 40) + i, 8).withSignature(new Bytes(new byte[193])));
    }
    return rubbish;
  }

  private View signed() {
    return Views.with(view, Views.limits(RequestAuthentication.SIGNED));
  }

  @Test
  void aMessageOfAPeerCostsFewChecksOfClientsSignatures() {
    ReplicaHarness victim = new ReplicaHarness(0, signed(), ReplicaConfig.Budgets.defaults());
    victim.receive(3, new Message.Forwarded(rubbish(4096)));
    assertThat(victim.requestsToVerify).isZero();
    victim.receive(3, new Message.RequestBodies(rubbish(4096)));
    assertThat(victim.requestsToVerify).isZero();
    victim.receive(3, new Message.Forwarded(rubbish(CodecLimits.CARRIED_REQUESTS)));
    assertThat(victim.requestsToVerify).isEqualTo(CodecLimits.CARRIED_REQUESTS);
  }

  @Test
  void checksOfClientsSignaturesAreRationed() {
    ReplicaHarness victim = new ReplicaHarness(0, signed(), ReplicaConfig.Budgets.defaults());
    List<Request> rubbish = rubbish(CodecLimits.CARRIED_REQUESTS);
    for (int i = 0; i < 1_000; i++) {
      victim.receive(3, new Message.Forwarded(rubbish));
      victim.advance(1_000);
    }
    assertThat(victim.requestsToVerify).isBetween(6_000, 6_200);
    // Those of the others have their own account.
    int before = victim.requestsToVerify;
    victim.receive(2, new Message.Forwarded(rubbish));
    assertThat(victim.requestsToVerify).isEqualTo(before + CodecLimits.CARRIED_REQUESTS);
  }

  @Test
  void falseCertificatesAreCheckedAFewTimes() {
    ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    DecisionChain chain = new DecisionChain(view);
    Certificate right = chain.certificate(1);
    List<Certificate.Vote> votes = new ArrayList<>(right.votes());
    votes.set(0, new Certificate.Vote(votes.get(0).replica(), Bytes.EMPTY));
    Certificate wrong = new Certificate(1, 0, right.digest(), votes);
    int checks = victim.crypto.replicasChecked;
    for (int i = 0; i < 10_000; i++) {
      victim.receive(3, new Message.Decision(chain.batch(1), wrong, List.of()));
    }
    assertThat(victim.crypto.replicasChecked - checks).isLessThanOrEqualTo(64 * votes.size());

    victim.receive(2, new Message.Decision(chain.batch(1), right, List.of()));
    assertThat(victim.replica.lastDelivered()).isEqualTo(1);
  }

  /** A SYNC of regency 3 with eight certificates that are right, and entries that are not. */
  private Message.Sync falseSync(ReplicaHarness victim, boolean withEntries) {
    DecisionChain chain = new DecisionChain(view);
    List<Certificate> certificates = new ArrayList<>();
    List<Testimony.Decided> prefix = new ArrayList<>();
    for (long t = 1; t <= W; t++) {
      certificates.add(chain.certificate(t));
      prefix.add(new Testimony.Decided(t, chain.batch(t).digest()));
    }
    List<Message.SignedTestimony> entries = new ArrayList<>();
    for (int replica : new int[] {3, 0, 1}) {
      // Its own one says that it voted in a regency to come.
      Testimony.Lock lock = new Testimony.Lock(9, Digest.ZERO);
      Testimony.Open wrong = new Testimony.Open(W + 1, null, lock, List.of());
      Testimony core =
          replica == 3
              ? new Testimony(3, replica, 0, W, prefix, List.of(wrong))
              : new Testimony(3, replica, 0, 0, List.of(), List.of());
      int signer = withEntries ? replica : 3;
      byte[] statement = Statements.stopData(ReplicaHarness.CLUSTER, core);
      entries.add(new Message.SignedTestimony(core, victim.crypto.signer(signer).sign(statement)));
    }
    Bytes signature =
        victim.crypto.signer(3).sign(Statements.sync(ReplicaHarness.CLUSTER, 3, 3, entries));
    return new Message.Sync(3, entries, certificates, List.of(), signature);
  }

  /** What is refused is paid by what was checked of it: as many quorums as a peer may cost. */
  @Test
  void falseSyncsAreCheckedAFewTimes() {
    for (boolean withEntries : new boolean[] {false, true}) {
      ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
      Message.Sync wrong = falseSync(victim, withEntries);
      int checks = victim.crypto.replicasChecked;
      for (int i = 0; i < 1_000; i++) {
        victim.receive(3, wrong);
      }
      assertThat(victim.crypto.replicasChecked - checks).isBetween(3, (64 + 1 + W) * 4);
    }
  }

  @Test
  void falseStopDataIsCheckedAFewTimes() {
    ReplicaHarness victim = new ReplicaHarness(3, view, ReplicaConfig.Budgets.defaults());
    Message.SignedTestimony own = falseSync(victim, true).entries().get(0);
    Testimony core = new Testimony(3, 1, 0, W, own.core().prefix(), own.core().open());
    byte[] statement = Statements.stopData(ReplicaHarness.CLUSTER, core);
    Message.StopData wrong =
        new Message.StopData(
            new Message.SignedTestimony(core, victim.crypto.signer(1).sign(statement)),
            falseSync(victim, true).certificates());
    for (int other = 0; other < 3; other++) {
      victim.receive(other, new Message.Stop(3));
    }
    int checks = victim.crypto.replicasChecked;
    for (int i = 0; i < 1_000; i++) {
      victim.receive(1, wrong);
    }
    assertThat(victim.crypto.replicasChecked - checks).isBetween(3 * W, (64 + 1 + W) * 4);
  }

  // -------- what waits for its time

  /** Whether the replica holds the message, or the entries of a SYNC, which nobody else does. */
  private static boolean isHeld(
      ReplicaHarness victim, int from, Supplier<Message.ReplicaMessage> made) {
    WeakReference<Object> sent = received(victim, from, made.get());
    for (int i = 0; i < 5 && sent.get() != null; i++) {
      System.gc();
    }
    return sent.get() != null;
  }

  private static WeakReference<Object> received(
      ReplicaHarness victim, int from, Message.ReplicaMessage message) {
    victim.receive(from, message);
    return new WeakReference<>(message instanceof Message.Sync sync ? sync.entries() : message);
  }

  private static Message.Propose propose(long instance, int inlined, int bytes) {
    Batch.Header header =
        new Batch.Header(0, instance, ReplicaHarness.WALL, Digest.ZERO, 2, Digest.ZERO);
    return new Message.Propose(
        instance,
        2,
        new Batch(header, List.of()),
        Collections.nCopies(inlined, request(1, 1L << 40, bytes)));
  }

  /** As many bytes as a message has room for, for each open instance, would fill the heap. */
  @Test
  @Tag("integration")
  void largeProposalsDoNotWait() {
    ReplicaHarness follower = new ReplicaHarness(1, view, ReplicaConfig.Budgets.defaults());
    for (long t : new long[] {1, W, W + 1, 2 * W}) {
      assertThat(isHeld(follower, 2, () -> propose(t, 660, 100_000))).isFalse();
      assertThat(isHeld(follower, 2, () -> propose(t, 660, 60))).isTrue();
    }
  }

  private static Message.StopData stated(int pairs) {
    List<Testimony.Written> written =
        Collections.nCopies(pairs, new Testimony.Written(0, Digest.ZERO));
    Testimony.Open open = new Testimony.Open(1, null, Testimony.Lock.NONE, written);
    Testimony core = new Testimony(1, 3, 0, 1_000, List.of(), Collections.nCopies(W, open));
    return new Message.StopData(new Message.SignedTestimony(core, Bytes.EMPTY), List.of());
  }

  @Test
  void largeTestimoniesDoNotWait() {
    ReplicaHarness leader = new ReplicaHarness(1, view, ReplicaConfig.Budgets.defaults());
    assertThat(isHeld(leader, 3, () -> stated(60_000))).isFalse();
    assertThat(isHeld(leader, 3, () -> stated(100))).isTrue();
  }

  private static Message.Sync sync(int pairs) {
    return new Message.Sync(
        3, List.of(stated(pairs).testimony()), List.of(), List.of(), Bytes.EMPTY);
  }

  /** One that builds on decisions that are not here cannot be judged: they may change the view. */
  @Test
  void largeSyncsDoNotWait() {
    ReplicaHarness follower =
        new ReplicaHarness(1, Views.managed(view), ReplicaConfig.Budgets.defaults());
    assertThat(isHeld(follower, 3, () -> sync(60_000))).isFalse();
    assertThat(isHeld(follower, 3, () -> sync(100))).isTrue();
  }

  // -------- answers

  private ReplicaHarness withRequests(int requests, int bytes) {
    ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    for (int i = 0; i < requests; i++) {
      Request held = request(1, (1L << 40) + i, bytes);
      victim.request(held.client(), new Message.ClientRequest(held, -1));
    }
    victim.sent.clear();
    return victim;
  }

  private static List<Digest> digests(int requests, int bytes) {
    List<Digest> digests = new ArrayList<>();
    for (int i = 0; i < requests; i++) {
      digests.add(request(1, (1L << 40) + i, bytes).digest());
    }
    return digests;
  }

  private static List<Message.Forwarded> forwarded(ReplicaHarness replica) {
    List<Message.Forwarded> forwarded = new ArrayList<>();
    replica.sent.forEach(sent -> {
      if (sent.message() instanceof Message.Forwarded one) {
        forwarded.add(one);
      }
    });
    return forwarded;
  }

  @Test
  void nothingIsAskedForTwiceInAMessage() {
    ReplicaHarness victim = withRequests(1, 100_000);
    List<Digest> same = Collections.nCopies(1_024, digests(1, 100_000).get(0));
    victim.receive(3, new Message.FetchRequests(same, false));
    victim.receive(3, new Message.FetchRequests(same, true));
    victim.receive(3, new Message.Missing(1, 0, same, Lack.ASKING));
    assertThat(victim.sent).isEmpty();
  }

  @Test
  void answersAreSplit() {
    ReplicaHarness victim = withRequests(80, 100_000);
    victim.receive(3, new Message.FetchRequests(digests(80, 100_000), false));
    List<Message.Forwarded> answers = forwarded(victim);
    assertThat(answers).hasSizeGreaterThan(1);
    assertThat(answers).allMatch(answer -> weight(answer.requests()) <= 1 << 20);

    victim = withRequests(200, 8);
    victim.receive(3, new Message.Missing(1, 0, digests(200, 8), Lack.ASKING));
    answers = forwarded(victim);
    assertThat(answers.stream().mapToInt(answer -> answer.requests().size()).sum()).isEqualTo(200);
    assertThat(answers)
        .allMatch(answer -> answer.requests().size() <= CodecLimits.CARRIED_REQUESTS);
  }

  /** A peer can have of requests what it can have of decisions. */
  @Test
  @Tag("integration")
  void answersAreRationedInBytes() {
    ReplicaHarness victim = withRequests(80, 100_000);
    for (int i = 0; i < 100; i++) {
      victim.receive(3, new Message.FetchRequests(digests(80, 100_000), false));
      victim.receive(3, new Message.Missing(1, 0, digests(80, 100_000), Lack.ASKING));
    }
    long all = forwarded(victim).stream().mapToLong(answer -> weight(answer.requests())).sum();
    assertThat(all).isBetween(1L << 20, (8L << 20) + (1 << 20));
  }

  // -------- what was executed, again

  /** A replica that delivered the OPEN of a client. */
  private ReplicaHarness delivered(Request open) {
    ReplicaHarness replica = new ReplicaHarness(1, view, ReplicaConfig.Budgets.defaults());
    DecisionChain chain = new DecisionChain(view);
    Batch batch = new Batch(chain.batch(1).header(), List.of(open.reference()));
    replica.receive(0, new Message.Decision(batch, chain.certificate(batch), List.of(open)));
    assertThat(replica.replica.lastDelivered()).isEqualTo(1);
    replica.sent.clear();
    replica.replies.clear();
    return replica;
  }

  private static Request open(int client) {
    Bytes operation = new OpenSession(client, ReplicaHarness.WALL + 20_000_000, 0).encode();
    return new Request(Request.Kind.OPEN, new ClientId(8, client), 0, 0, operation, Bytes.EMPTY);
  }

  /** The others may lack it, but not a thousand times. */
  @Test
  void whatClientsRepeatIsPassedOnWithinABudget() {
    Request open = open(1);
    ReplicaHarness replica = delivered(open);
    for (int i = 0; i < 20_000; i++) {
      replica.request(open.client(), new Message.ClientRequest(open, -1, 0, true));
    }
    assertThat(replica.replies).hasSize(20_000);
    long passedOn = replica.sent.size() / 3 * (long) open.weight();
    assertThat(passedOn).isBetween(1L << 17, (1L << 18) + open.weight());
  }

  @Test
  void aFirstCopyThatComesLateIsAnsweredAndNotPassedOn() {
    Request open = open(1);
    ReplicaHarness replica = delivered(open);
    replica.request(open.client(), new Message.ClientRequest(open, -1));
    assertThat(replica.replies).hasSize(1);
    assertThat(replica.sent).isEmpty();
  }

  /** Who passes on what was executed makes this replica answer the client. */
  @Test
  void answersThatAPeerCausesAreRationed() {
    Request open = open(1);
    ReplicaHarness replica = delivered(open);
    for (int i = 0; i < 2_000; i++) {
      replica.receive(3, new Message.Forwarded(Collections.nCopies(64, open)));
    }
    assertThat(replica.replies).hasSizeBetween(1, 40_000);
  }

  // -------- reads

  private static Request read(long client, int bytes) {
    return new Request(
        Request.Kind.UNORDERED,
        new ClientId(7, client),
        0,
        1,
        new Bytes(new byte[bytes]),
        Bytes.EMPTY);
  }

  /** The service is busy; each client is told so before what it sends fills the heap. */
  @Test
  void readsWaitWithinBudgets() {
    ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    victim.serviceIsBusy = true;
    for (long client = 1; client <= 20; client++) {
      for (int i = 0; i < 200; i++) {
        Request read = read(client, 100_000);
        victim.request(read.client(), new Message.ClientRequest(read, -1));
      }
      assertThat(victim.waitingReads.size()).isLessThanOrEqualTo((int) client * 167);
    }
    assertThat(weight(victim.waitingReads)).isBetween(120L << 20, 128L << 20);
    assertThat(victim.replies)
        .hasSize(20 * 200 - victim.waitingReads.size())
        .allMatch(reply -> ((Message.Reply) reply).outcome() == Outcome.BUSY);

    // What is done makes room.
    int before = victim.replies.size();
    victim.finishReads();
    assertThat(victim.replies.size()).isGreaterThan(before);
    Request again = read(20, 100_000);
    victim.request(again.client(), new Message.ClientRequest(again, -1));
    assertThat(victim.waitingReads).containsExactly(again);
  }

  @Test
  void throttledReadIsAnsweredBusyAndLeavesTheBudgetOnlyWhenDropped() {
    ReplicaHarness victim = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    victim.serviceIsBusy = true;
    for (int i = 0; i < 200; i++) {
      Request read = read(1, 100_000);
      victim.request(read.client(), new Message.ClientRequest(read, -1));
    }
    for (boolean dropped : new boolean[] {false, true}) {
      victim.replies.clear();
      victim.replica.onReadThrottled(victim.waitingReads.get(0), -1, dropped);
      assertThat(victim.replies)
          .singleElement()
          .matches(reply -> ((Message.Reply) reply).outcome() == Outcome.BUSY);
      int waiting = victim.waitingReads.size();
      Request next = read(1, 100_000);
      victim.request(next.client(), new Message.ClientRequest(next, -1));
      assertThat(victim.waitingReads).hasSize(dropped ? waiting + 1 : waiting);
    }
  }

  // -------- requests in sessions that never were

  private static void inventSessions(ReplicaHarness replica, int requests) {
    for (int i = 0; i < requests; i++) {
      replica.request(
          new ClientId(7, 1), new Message.ClientRequest(request(1, (1L << 40) + i, 8), -1));
    }
  }

  @Test
  void requestsInInventedSessionsLeave() {
    ReplicaHarness follower = new ReplicaHarness(1, view, ReplicaConfig.Budgets.defaults());
    DecisionChain chain = new DecisionChain(view);
    inventSessions(follower, 4096);
    assertThat(follower.replica.status().pendingRequests()).isEqualTo(4096);
    for (long t = 1; t <= 20; t++) {
      follower.receive(0, new Message.Decision(chain.batch(t), chain.certificate(t), List.of()));
      follower.advance(100_000);
    }
    assertThat(follower.replica.lastDelivered()).isEqualTo(20);
    assertThat(follower.replica.status().pendingRequests()).as("after two seconds").isZero();
  }

  /** Of some requests that come one after the other the first makes a batch, and the others one. */
  private long proposals(int invented) {
    ReplicaHarness leader = new ReplicaHarness(0, view, ReplicaConfig.Budgets.defaults());
    inventSessions(leader, invented);
    for (int client = 0; client < 6; client++) {
      Request open = open(client);
      leader.request(open.client(), new Message.ClientRequest(open, -1));
    }
    leader.advance(4_000);
    return leader.sent.stream()
        .filter(sent -> sent.message() instanceof Message.Propose)
        .map(sent -> ((Message.Propose) sent.message()).instance())
        .distinct()
        .count();
  }

  @Test
  void batchesFillUnlessSessionsAreInvented() {
    assertThat(proposals(0)).isEqualTo(2);
  }

  @Test
  void batchesFillAlthoughSessionsAreInvented() {
    assertThat(proposals(256)).isEqualTo(2);
  }
}
