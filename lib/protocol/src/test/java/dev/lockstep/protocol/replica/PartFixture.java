package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.consensus.Consensus;
import dev.lockstep.protocol.ledger.CertificateCheck;
import dev.lockstep.protocol.ledger.ClaimCheck;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.facts.Clocks;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.FastPath;
import dev.lockstep.protocol.replica.facts.Grants;
import dev.lockstep.protocol.replica.facts.Incarnations;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Values;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Durable;
import dev.lockstep.protocol.replica.kernel.Life;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * What one replica knows, for tests of single parts; and what the parts want of their host, which
 * is noted and never answered.
 */
public final class PartFixture implements Actions {
  public static final Digest CLUSTER = ReplicaHarness.CLUSTER;
  public static final long WALL = ReplicaHarness.WALL;
  public static final int W = 3;
  public static final long PERIOD = 100_000;
  public static final long TIMEOUT = 400_000;

  /** Where a message goes that is for all others. */
  public static final int ALL = -1;

  public record Sent(int to, Message.ReplicaMessage message) {}

  // -------- what the host was asked for

  public final List<Sent> sent = new ArrayList<>();
  public final List<Message.ToClient> replies = new ArrayList<>();
  public final List<Record> records = new ArrayList<>();
  public final List<Delivery> deliveries = new ArrayList<>();
  public final List<Request> reads = new ArrayList<>();

  /** Requests whose signatures are to be checked. */
  public final List<Request> checks = new ArrayList<>();

  /** Own checkpoints that storage was given. */
  public final List<Checkpoint> stored = new ArrayList<>();

  /** What else was wanted of storage, service and signatures, in words. */
  public final List<String> asked = new ArrayList<>();

  public final List<Event> counted = new ArrayList<>();
  public final List<View> followed = new ArrayList<>();
  public boolean retired;
  public String halted;
  private long ticket;

  /** For parts that suspect a leader: why they did. */
  public final List<String> suspicions = new ArrayList<>();

  // -------- what the replica knows

  public final int self;
  public final View view;
  public final TestCrypto crypto = new TestCrypto();
  public final DecisionChain chain;
  public final Genesis genesis;
  public final ViewHistory views;
  public final Clock clock;
  public final Work work;
  public final Life life;
  public final Outbox out;
  public final Durable durable;
  public final DecisionLog log;
  public final Regency regency;
  public final Peers peers;
  public final Voice voice;
  public final Incarnations incarnations;
  public final Grants grants;
  public final PeerCosts costs;
  public final Timeouts timeouts;
  public final Clocks clocks;
  public final Sessions sessions;
  public final RequestPool pool;
  public final Values values;
  public final CertificateCheck certificates;
  public final ClaimCheck claims;
  public final FastPath fast;
  public final Window window;

  /** One of four replicas. */
  public PartFixture(int self) {
    this(self, Views.byzantine(4, 1, W));
  }

  /** Instances are stubs, which the test decides. */
  public PartFixture(int self, View first) {
    this(self, first, false);
  }

  /** Instances are real ones. */
  public static PartFixture voting(int self, View first) {
    return new PartFixture(self, first, true);
  }

  private PartFixture(int self, View first, boolean votes) {
    this.self = self;
    view = first;
    chain = new DecisionChain(first);
    AllFacts all =
        new AllFacts(
            new ReplicaConfig(
                self,
                CLUSTER,
                first,
                new ReplicaConfig.Timing(TIMEOUT, 6, PERIOD, 50_000, 3_000),
                new ReplicaConfig.Budgets(4096, 8 << 20, 1 << 20, 8 << 20),
                new Digest(1, 1, 1, 1)),
            Rules.standard(),
            crypto,
            this) {};
    genesis = all.genesis;
    views = all.views;
    clock = all.clock;
    work = all.work;
    life = all.life;
    out = all.out;
    durable = all.durable;
    log = all.log;
    regency = all.regency;
    peers = all.peers;
    voice = all.voice;
    incarnations = all.incarnations;
    grants = all.grants;
    costs = all.costs;
    timeouts = all.timeouts;
    clocks = all.clocks;
    sessions = all.sessions;
    pool = all.pool;
    values = all.values;
    certificates = all.certificates;
    claims = all.claims;
    fast = all.fast;
    window =
        votes
            ? all.window
            : new Window(
                first.window(), VotingRule.STANDARD, log, regency, views, slot -> new Stub());
    at(0);
  }

  // -------- what happens to it

  public void at(long micros) {
    clock.set(micros, WALL + micros);
  }

  public void advance(long micros) {
    at(clock.now() + micros);
  }

  /** Everything that was stored is durable now. */
  public void becomeDurable() {
    durable.onPersisted(ticket);
  }

  /** Instances of the chain are delivered, by the log's account. */
  public void deliverUpTo(long last) {
    for (long t = log.last() + 1; t <= last; t++) {
      log.append(chain.batch(t), chain.certificate(t), List.of());
    }
  }

  /** Makes the next instance delivered, by the log's account and that of the views. */
  public void append() {
    Batch batch = emptyBatch(log.last() + 1, 0);
    log.append(batch, certificate(batch), List.of());
    views.onDelivered(log.last());
  }

  /** What the peer says of itself. */
  public void hear(int from, long lastDelivered, long learnUntil) {
    peers.onStatus(from, new Message.Status(0, 0, 0, true, lastDelivered, learnUntil));
  }

  // -------- what it is given

  /** The replica's own word that it lost its votes. */
  public Claim claim(int replica, long incarnation) {
    byte[] statement = Statements.incarnation(genesis.cluster(), replica, incarnation);
    return new Claim(replica, incarnation, crypto.signer(replica).sign(statement));
  }

  /** A peer says how far it is. */
  public Message.Status status(long inRegency, boolean synced, long lastDelivered) {
    return new Message.Status(0, inRegency, inRegency, synced, lastDelivered, 0, 0, clock.wall());
  }

  /** An empty batch that a leader could propose; beyond the window its ancestor is not known. */
  public Batch emptyBatch(long instance, long inRegency) {
    return new Batch(
        new Batch.Header(
            view.id(),
            instance,
            WALL,
            Digest.ZERO,
            inRegency,
            instance <= log.last() + view.window()
                ? log.header(instance - view.window())
                : Digest.ZERO),
        List.of());
  }

  /** Proves nothing to who looks at its votes. */
  public static Certificate certificate(Batch batch) {
    return new Certificate(batch.instance(), 0, batch.digest(), List.of());
  }

  // -------- what became of it

  /** What was sent since the last look. */
  public List<Message.ReplicaMessage> takeSent() {
    List<Message.ReplicaMessage> messages = sent.stream().map(Sent::message).toList();
    sent.clear();
    return messages;
  }

  /** Messages of one kind that were sent to all, or to anybody. */
  public <M extends Message.ReplicaMessage> List<M> sent(Class<M> kind) {
    return sent.stream().map(Sent::message).filter(kind::isInstance).map(kind::cast).toList();
  }

  public Consensus consensus(long instance) {
    return window.open(instance).consensus;
  }

  public Stub open(long instance) {
    return (Stub) consensus(instance);
  }

  /** An instance that this test decides. */
  public static final class Stub implements Consensus {
    public Testimony.Open state;
    public Certificate decision;
    public int resent;
    public boolean locked;

    @Override
    public long lockedIn() {
      return locked ? 0 : -1;
    }

    @Override
    public void vote(long regency, Batch batch) {}

    @Override
    public void onWrite(int member, long regency, Digest digest) {}

    @Override
    public void onAccept(int member, long regency, Digest digest, Bytes signature) {}

    @Override
    public void onSigned(long regency, Digest digest, Bytes signature) {}

    @Override
    public void onVerified(
        int member, long regency, Digest digest, Bytes signature, boolean valid) {}

    @Override
    public void review(long regency) {}

    @Override
    public void stop(long regency) {}

    @Override
    public Testimony.Open state() {
      return state;
    }

    @Override
    public void decide(Certificate proof) {
      decision = proof;
    }

    @Override
    public Certificate decision() {
      return decision;
    }

    @Override
    public long votedIn() {
      return -1;
    }

    @Override
    public Digest votedFor() {
      return null;
    }

    @Override
    public void restoreWrote(long regency, Digest digest) {}

    @Override
    public void restoreLock(long regency, Digest digest) {}

    @Override
    public void resend(long regency, Resend resend) {
      resent++;
      resend.write(regency, Digest.ZERO);
    }

    @Override
    public long voters(Digest digest) {
      return 0;
    }
  }

  // -------- the host

  @Override
  public void send(int to, Message.ReplicaMessage message) {
    sent.add(new Sent(to, message));
  }

  @Override
  public void broadcast(Iterable<Integer> others, Message.ReplicaMessage message) {
    sent.add(new Sent(ALL, message));
  }

  @Override
  public void replyToAll(Message.ToClient message) {
    replies.add(message);
  }

  @Override
  public void reply(ClientId client, Message.ToClient message) {
    replies.add(message);
  }

  @Override
  public void persist(long number, Record record) {
    ticket = number;
    records.add(record);
  }

  /** Decisions that storage is to bring. */
  public record Read(int requester, long from, long to) {}

  public final List<Read> decisionReads = new ArrayList<>();

  @Override
  public void readDecisions(int requester, long from, long to, int bytes) {
    decisionReads.add(new Read(requester, from, to));
  }

  @Override
  public boolean storesDecisions() {
    return true;
  }

  @Override
  public void truncate(long below) {
    asked.add("truncate " + below);
  }

  @Override
  public void checkpoint(long instance, Supplier<Bytes> head, boolean provisional) {
    stored.add(new Checkpoint(instance, head.get(), 0, List.of()));
  }

  @Override
  public void publish(long instance) {
    asked.add("publish " + instance);
  }

  @Override
  public void releaseCheckpoint(long instance) {
    asked.add("release " + instance);
  }

  @Override
  public void readPiece(int requester, long instance, int piece) {
    asked.add("piece " + piece + " of " + instance + " for " + requester);
  }

  @Override
  public void receive(Checkpoint checkpoint) {
    asked.add("receive " + checkpoint.instance());
  }

  @Override
  public void storePiece(long instance, int piece, Bytes bytes) {
    asked.add("store " + piece + " of " + instance);
  }

  @Override
  public void deliver(Delivery delivery) {
    deliveries.add(delivery);
  }

  @Override
  public void read(ClientId client, Request request, int replier) {
    reads.add(request);
  }

  @Override
  public void snapshot(long instance) {
    asked.add("snapshot " + instance);
  }

  @Override
  public void install(Checkpoint checkpoint) {
    asked.add("install " + checkpoint.instance());
  }

  @Override
  public void signAccept(Message.Accept unsigned, byte[] statement) {
    asked.add("sign " + unsigned.instance());
  }

  @Override
  public void verifyAccept(int sender, Message.Accept accept, byte[] statement) {
    asked.add("verify " + accept.instance() + " of " + sender);
  }

  @Override
  public void verifyRequest(int sender, Request request, byte[] statement) {
    checks.add(request);
  }

  @Override
  public void count(Event event, int peer) {
    counted.add(event);
  }

  @Override
  public void trace(String line) {}

  @Override
  public boolean traces() {
    return false;
  }

  @Override
  public void halt(String reason) {
    halted = reason;
  }

  @Override
  public void follow(View next) {
    followed.add(next);
  }

  @Override
  public void retired() {
    retired = true;
  }
}
