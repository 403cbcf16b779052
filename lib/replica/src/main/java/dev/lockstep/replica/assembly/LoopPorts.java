package dev.lockstep.replica.assembly;

import dev.lockstep.api.RestrictedPush;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.HostPart;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.access.GrantCache;
import dev.lockstep.replica.checkpoints.CheckpointHost;
import dev.lockstep.replica.clients.SignatureWorker;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.execution.ServiceWork;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaCounters;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the protocol core wants, carried out: noted within a turn, handed to the threads that do it
 * at its end ({@link #flush}). On the protocol loop.
 */
public final class LoopPorts implements Actions {
  private static final Logger LOG = LoggerFactory.getLogger(LoopPorts.class);

  private final int self;
  private final ProtocolLoop protocol;
  private final Links links;
  private final ServiceExecutor executor;
  private final boolean canRunAhead;
  private final Signer signer;
  private final AcceptSignatures accepts;
  private final SignatureWorker signatures;
  private final VoteLog log;
  private final CheckpointHost checkpoints;
  private final Executor reader;
  private final ReplicaCounters counters;
  private final GrantCache listeners = new GrantCache();

  /** What this turn has for the service, and for the thread that checks clients' signatures. */
  private List<ServiceWork.Work> toExecute = new ArrayList<>();

  private List<SignatureWorker.Job> toCheck = new ArrayList<>();

  /** The ticket of the last decision that the log was given, or 0. */
  private long lastDecided;

  /** ACCEPTs that were signed or checked, of which the core was not told yet. */
  private final ArrayDeque<Consumer<Replica>> answers = new ArrayDeque<>();

  /**
   * @param signer this replica's key
   * @param verifier of ACCEPTs. They are signed and checked at once: the core wants no more than a
   *     few for each instance, and to hand one to another thread and back takes as long
   * @param reader reads old decisions for others, one at a time, so that it burdens the disk little
   */
  public LoopPorts(
      int self,
      ProtocolLoop protocol,
      Links links,
      ServiceExecutor executor,
      boolean canRunAhead,
      Signer signer,
      Verifier verifier,
      SignatureWorker signatures,
      VoteLog log,
      CheckpointHost checkpoints,
      Executor reader,
      ReplicaCounters counters) {
    this.self = self;
    this.protocol = protocol;
    this.links = links;
    this.executor = executor;
    this.canRunAhead = canRunAhead;
    this.signer = signer;
    accepts = new AcceptSignatures(verifier);
    this.signatures = signatures;
    this.log = log;
    this.checkpoints = checkpoints;
    this.reader = reader;
    this.counters = counters;
  }

  /** Hands the records over. Returns the highest ticket that is durable now, 0 if none is. */
  public long flushLog() {
    return log.flush();
  }

  /** End of a turn, after its records: everything else leaves. */
  public void flush() {
    if (!toCheck.isEmpty()) {
      signatures.submit(toCheck);
      toCheck = new ArrayList<>();
    }
    links.flush();
    if (!toExecute.isEmpty()) {
      executor.submit(toExecute); // last, since it may execute them here
      toExecute = new ArrayList<>();
    }
  }

  @Override
  public void send(int to, Message.ReplicaMessage message) {
    links.send(to, message);
  }

  @Override
  public void broadcast(Iterable<Integer> to, Message.ReplicaMessage message) {
    links.broadcast(to, message);
  }

  @Override
  public void reply(ClientId client, Message.ToClient message) {
    if (message instanceof Message.Push push) {
      push(client, push);
      return;
    }

    if (message instanceof LeasedReply leased
        && executor.thrown().noticeOf(client, leased.reply().requestDigest()) != null) {
      reply(client, leased.reply()); // only a quorum of replies reports an exception
      return;
    }
    if (message instanceof TentativeReply tentative
        && executor.thrown().noticeOf(client, tentative.reply().requestDigest()) != null) {
      return; // only final replies report an exception
    }
    byte[] notice =
        message instanceof Message.Reply reply
                && (reply.outcome() == Outcome.EXECUTED || reply.outcome() == Outcome.FORGOTTEN)
            ? executor.thrown().noticeOf(client, reply.requestDigest())
            : null;
    links.reply(client, message, notice);
  }

  private void push(ClientId client, Message.Push push) {
    Grants grants =
        listeners.ofConnection(
            client, links.claimsOf(client), protocol.view(), executor.revocations());
    if (grants == null) {
      links.reply(client, push, null);
    } else if (grants.mayListen()) {
      Bytes part = new Bytes(RestrictedPush.partFor(grants, push.payload().array()));
      links.reply(
          client, new Message.Push(push.instance(), push.position(), push.index(), part), null);
    }
  }

  @Override
  public boolean authenticatesPeers() {
    return links.authenticatesPeers();
  }

  @Override
  public void replyToAll(Message.ToClient message) {
    links.replyToAll(message);
  }

  @Override
  public void persist(long ticket, Record record) {
    log.append(ticket, record);
    if (record instanceof Record.Decided) {
      lastDecided = ticket;
    } else if (record instanceof Record.Certified) {
      links.keep(List.of(record));
    }
  }

  @Override
  public void readDecisions(int requester, long from, long to, int bytes) {
    reader.execute(() -> {
      List<Record.Decided> decisions = decisions(from, to, bytes);
      protocol.loop().execute(() -> protocol.onDecisionsRead(requester, from, decisions));
    });
  }

  private List<Record.Decided> decisions(long from, long to, int bytes) {
    try {
      return log.read(from, to, bytes);
    } catch (IOException | RuntimeException e) {
      LOG.warn("replica {}: decisions from {} on cannot be read", self, from, e);
      return List.of();
    }
  }

  @Override
  public boolean storesDecisions() {
    return log.storesDecisions();
  }

  @Override
  public void truncate(long below) {
    log.truncate(below);
    checkpoints.releaseBelow(below);
  }

  @Override
  public void checkpoint(long instance, Supplier<Bytes> head, boolean provisional) {
    long ticket = lastDecided;
    checkpoints.complete(instance, head, provisional, () -> log.isConfirmed(ticket));
  }

  @Override
  public void publish(long instance) {
    checkpoints.publish(instance);
  }

  @Override
  public void releaseCheckpoint(long instance) {
    checkpoints.release(instance);
  }

  @Override
  public void readPiece(int requester, long instance, int piece) {
    checkpoints.read(requester, instance, piece);
  }

  @Override
  public void receive(Checkpoint checkpoint) {
    checkpoints.receive(checkpoint);
  }

  @Override
  public void storePiece(long instance, int piece, Bytes bytes) {
    protocol.onPieceTaken(bytes.length());
    checkpoints.store(instance, piece, bytes);
  }

  @Override
  public void signAccept(Message.Accept unsigned, byte[] statement) {
    Message.Accept signed =
        new Message.Accept(
            unsigned.instance(), unsigned.regency(), unsigned.digest(), signer.sign(statement));
    answers.add(core -> core.onAcceptSigned(signed));
  }

  @Override
  public void verifyAccept(int sender, Message.Accept accept, byte[] statement) {
    boolean valid = accepts.isValid(sender, statement, accept.signature());
    answers.add(core -> core.onAcceptVerified(sender, accept, valid));
  }

  /** What the core is to be told next of signatures, or null. */
  public Consumer<Replica> pollAnswer() {
    return answers.poll();
  }

  @Override
  public void verifyRequest(int sender, Request request, byte[] statement) {
    toCheck.add(new SignatureWorker.Job(sender, request, statement));
  }

  @Override
  public void deliver(Delivery delivery) {
    counters.delivered(delivery.size());
    toExecute.add(new ServiceWork.Batch(delivery));
  }

  @Override
  public void read(ClientId client, Request request, int replier) {
    toExecute.add(
        new ServiceWork.Query(
            client, request, replier, null, links.claimsOf(client), protocol.view()));
  }

  @Override
  public boolean canRunAhead() {
    return canRunAhead;
  }

  @Override
  public void runAhead(Delivery delivery) {
    toExecute.add(new ServiceWork.RunAhead(delivery));
  }

  @Override
  public void rollBack(long instance) {
    toExecute.add(new ServiceWork.RollBack(instance));
  }

  @Override
  public void snapshot(long instance) {
    toExecute.add(new ServiceWork.Fix(checkpoints.take(instance)));
  }

  @Override
  public void install(Checkpoint checkpoint) {
    long time;
    Bytes keys;
    try {
      time = CheckpointHead.timeMicros(checkpoint.head());
      keys = new Bytes(HostPart.in(checkpoint.head()));
    } catch (DecodeException e) {
      throw new IllegalStateException("the core installs what it could not read", e);
    }
    View view = protocol.runningOrNull().inspect().viewAt(checkpoint.instance());
    toExecute.add(
        new ServiceWork.Install(
            checkpoint.instance(),
            time,
            view.serviceVersion(),
            view.rulesVersion(),
            keys,
            checkpoints.foreign()));
  }

  @Override
  public void roundTrip(int peer, long micros) {
    counters.latencies.onRoundTrip(peer, micros);
  }

  @Override
  public void count(Event event, int peer) {
    counters.count(event, peer);
    protocol.onNoticed(event, peer);
    if (event == Event.TRANSFER_DONE) {
      // The core reports this exactly where an installed state becomes verified.
      toExecute.add(new ServiceWork.Verified());
    }
  }

  @Override
  public void trace(String line) {
    LOG.trace("replica {}: {}", self, line);
  }

  @Override
  public boolean traces() {
    return LOG.isTraceEnabled();
  }

  @Override
  public void follow(View view) {
    LOG.info(
        "replica {}: view {} begins at instance {}, with the members {}, learners {}, f = {}",
        self,
        view.id(),
        view.firstInstance(),
        view.members().stream().map(View.Member::replica).toList(),
        view.learners().stream().map(View.Member::replica).toList(),
        view.faults());
    counters.onView(view.everybody().map(View.Member::replica).collect(Collectors.toSet()));

    links.follow(view, protocol.runningOrNull().peers());
  }

  @Override
  public void retired() {
    LOG.info("replica {}: it was removed from the group, and is no longer needed", self);
    links.retired();
  }

  @Override
  public void halt(String reason) {
    protocol.halt(reason);
  }

  @Override
  public void loseVotes() {
    LOG.warn(
        "replica {}: its data folder is older than what its peers have seen of it, so its votes are lost; it recovers from the other replicas before it votes again",
        self);
    log.loseVotes();
  }

  @Override
  public boolean canExecute(View state, View next) {
    return executor.canExecute(state, next);
  }
}
