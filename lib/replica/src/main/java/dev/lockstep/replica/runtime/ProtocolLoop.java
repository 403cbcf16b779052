package dev.lockstep.replica.runtime;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.SkippedPushes;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.port.Monitor;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.assembly.LoopPorts;
import dev.lockstep.replica.checkpoints.CheckpointEvents;
import dev.lockstep.replica.checkpoints.TransferProgress;
import dev.lockstep.replica.clients.RequestHandover;
import dev.lockstep.replica.clients.RequestIntake.Asking;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import dev.lockstep.replica.clients.SignatureWorker;
import dev.lockstep.replica.execution.ServiceWork;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that owns the protocol core: it feeds the core with events, and ends its turns.
 * Everything here happens on one event loop, which also owns the channels to the other replicas, so
 * that a message is read, processed and answered without a change of thread.
 *
 * <p>Events are taken one by one; what they cause is held back until the end of the turn, when the
 * leader proposes, records go to the log, and messages, batches, signatures and replies leave in
 * one piece each ({@link LoopPorts}).
 *
 * <p>Before the start and once the replica has stopped events are dropped.
 */
public final class ProtocolLoop implements CheckpointEvents, RequestHandover.Core {
  private static final Logger LOG = LoggerFactory.getLogger(ProtocolLoop.class);

  /** A timer fires no sooner than this after it is set. */
  private static final long TIMER_GRAIN_MICROS = 1_000;

  private final int self;
  private final TaskQueue loop;
  private final Links links;
  private final ReplicaCounters counters;
  private final StopSwitch failStop;
  private final FreeSpace space;
  private final Environment environment;
  private final TransferProgress transfer;

  /** The core and what it acts through; both null until the start. */
  private Replica replica;

  private LoopPorts ports;

  /** Null but while stored decisions are executed before the start. */
  private Runnable replayed;

  /** The service has lost its state before the start. */
  private boolean startsWithoutState;

  /** A turn is under way: its end is in the loop's queue. */
  private boolean inTurn;

  /** When the earliest timer fires that is set, in the core's microseconds. */
  private long timerAt = Long.MAX_VALUE;

  /** Highest ticket that the core was told is durable. */
  private long confirmed;

  /** As of the end of the last turn, for other threads. */
  private volatile CoreStatus status;

  private volatile boolean hasEnoughWork;
  private volatile Set<ClientId> awaitedClients = Set.of();

  /** Finding them costs a pass over the open batches, so it is done only while requests wait. */
  private volatile boolean isAwaitedWanted;

  private final Set<Integer> connected = ConcurrentHashMap.newKeySet();

  public ProtocolLoop(
      int self,
      Environment environment,
      Links links,
      View view,
      ReplicaCounters counters,
      StopSwitch failStop,
      FreeSpace space) {
    this.self = self;
    loop = environment.queue("protocol");
    this.links = links;
    this.counters = counters;
    this.failStop = failStop;
    this.space = space;
    this.environment = environment;
    transfer = new TransferProgress(self, environment::nanoTime);
    status = CoreStatus.before(view);
  }

  /**
   * Has the core deliver stored decisions before its start. On the loop.
   *
   * @param executed run, on the loop, for each instance that the service has executed
   */
  public void replay(
      Replica core,
      LoopPorts its,
      StartState state,
      List<Record.Decided> decisions,
      Runnable executed) {
    replica = core;
    replayed = executed;
    guarded(() -> {
      long delivered = core.replay(state, decisions, nowMicros(), wallMicros());
      for (long skipped = decisions.size() - delivered; skipped > 0; skipped--) {
        executed.run();
      }
    });
    guarded(its::flush);
  }

  /** Starts the core, which acts through these ports. On the loop, once. */
  public void start(Replica core, LoopPorts its, StartState state) {
    replica = core;
    ports = its;
    replayed = null;

    guarded(() -> replica.start(state, nowMicros(), wallMicros()));
    if (startsWithoutState) {
      guarded(replica::onStateLost);
    }
    inTurn = true;
    endTurn();
  }

  /** Runs something with the core, within a turn. Any thread. */
  public void post(Consumer<Replica> event) {
    loop.execute(() -> feed(event));
  }

  public TaskQueue loop() {
    return loop;
  }

  /** The core, for questions on the loop; null if it has not started or has stopped. */
  public Replica runningOrNull() {
    return failStop.hasStopped() ? null : replica;
  }

  /** What the core knew of itself at the end of the last turn. Any thread. */
  public CoreStatus status() {
    return status;
  }

  /** Runs a question on the loop, and waits for it. Empty if that fails or takes too long. */
  public <T> Optional<T> ask(Supplier<T> question, long millis) throws InterruptedException {
    CompletableFuture<T> answer = CompletableFuture.supplyAsync(question, loop);
    environment.await(answer, TimeUnit.MILLISECONDS.toNanos(millis));
    return Optional.ofNullable(answer.exceptionally(this::logFailure).getNow(null));
  }

  private <T> T logFailure(Throwable e) {
    LOG.warn("replica {}: a question to its protocol thread failed", self, e);
    return null;
  }

  /** The view in force, as of then. Any thread. */
  public View view() {
    return status.view();
  }

  /** Replicas to which there is a channel, in ascending order. Any thread. */
  public List<Integer> connected() {
    return connected.stream().sorted().toList();
  }

  /** The replica must not go on: see {@link Monitor#halt}. */
  public void halt(String reason) {
    failStop.stop(reason);
  }

  private long nowMicros() {
    return environment.nanoTime() / 1000;
  }

  private long wallMicros() {
    return environment.wallMicros();
  }

  /** Begins a turn, unless one is under way; its end comes after everything that is queued now. */
  private boolean enter() {
    if (failStop.hasStopped() || ports == null) {
      return false;
    }
    if (!inTurn) {
      guarded(() -> {
        inTurn = true;
        loop.execute(this::endTurn);
        readClocks();
      });
    }
    return !failStop.hasStopped();
  }

  /** Once per turn, and again for leases: the process may have been paused within the turn. */
  private void readClocks() {
    replica.onTime(nowMicros(), wallMicros());
  }

  private void endTurn() {
    guarded(() -> {
      do {
        replica.endTurn();
      } while (tellWhatIsDone());
    });
    inTurn = false;
    guarded(ports::flush);
    guarded(this::closeTurn);
  }

  /**
   * What the core wanted and has already: ACCEPTs signed and checked, and in memory mode records
   * that are as durable as they will be. Returns whether there was anything, which makes more to
   * do.
   */
  private boolean tellWhatIsDone() {
    boolean any = false;
    long ticket = ports.flushLog();
    if (ticket > confirmed) {
      confirmed = ticket;
      replica.onPersisted(ticket);
      any = true;
    }
    for (Consumer<Replica> next = ports.pollAnswer(); next != null; next = ports.pollAnswer()) {
      next.accept(replica);
      any = true;
    }
    return any;
  }

  private void closeTurn() {
    status = replica.status();
    hasEnoughWork = replica.hasEnoughWork();
    if (isAwaitedWanted) {
      isAwaitedWanted = false;
      awaitedClients = replica.awaitedClients();
    }
    if (transfer.isRunning()) {
      transfer.look(status.transfer(), status.lastDelivered());
    }
    arm();
  }

  private void arm() {
    long deadline = replica.nextDeadline();
    if (deadline < timerAt) {
      timerAt = deadline;
      long delay = Math.max(TIMER_GRAIN_MICROS, deadline - nowMicros());
      loop.schedule(() -> wake(deadline), TimeUnit.MICROSECONDS.toNanos(delay));
    }
  }

  private void wake(long deadline) {
    if (timerAt == deadline) {
      timerAt = Long.MAX_VALUE;
      enter();
    }
  }

  /**
   * The core promises not to throw, whatever it is fed. If it does, or the machine has no memory or
   * stack for it, its state cannot be trusted: a replica that stopped is one of the f that may
   * fail, a wrong one is worse.
   */
  private void guarded(Runnable event) {
    if (failStop.hasStopped()) {
      return;
    }
    try {
      event.run();
    } catch (Throwable e) {
      failStop.failed(e);
    }
  }

  /** Feeds the core, in this turn or in a new one. */
  public void feed(Consumer<Replica> event) {
    if (enter()) {
      guarded(() -> event.accept(replica));
    }
  }

  public void onMessage(int peer, Message.ReplicaMessage message) {
    if (!enter()) {
      return;
    }
    if (message instanceof LeaseMessage) {
      guarded(this::readClocks);
    }
    guarded(() -> replica.onMessage(peer, message));
  }

  public void onConnected(int peer) {
    connected.add(peer);
    LOG.info("replica {}: connected to replica {}", self, peer);
    feed(core -> core.onReconnect(peer));
  }

  public void onDisconnected(int peer) {
    connected.remove(peer);
    LOG.info("replica {}: lost the connection to replica {}", self, peer);
    feed(core -> core.onDisconnect(peer));
  }

  @Override
  public boolean hasEnoughWork() {
    return hasEnoughWork;
  }

  @Override
  public Set<ClientId> awaitedClients() {
    isAwaitedWanted = true;
    return awaitedClients;
  }

  @Override
  public void onIntakeLag(long nanos) {
    feed(core -> core.onIntakeLag(nanos / 1000));
  }

  @Override
  public void onWaitedUnread(long nanos) {
    feed(core -> core.onWaitedUnread(nanos / 1000));
  }

  /** Requests of one turn of a client loop. */
  @Override
  public void onRequests(List<Incoming> requests) {
    feed(core -> {
      for (Incoming incoming : requests) {
        if (LeasedReply.isAsked(incoming.request().replier())) {
          readClocks();
        }
        Message.Reply noRoom = space.refusalOrNull(view(), incoming.request().request());
        if (noRoom != null) {
          counters.refusedForSpace();
          ports.reply(incoming.client(), noRoom);
        } else {
          core.onClientRequest(incoming.client(), incoming.request());
        }
      }
    });
  }

  /** Leads no more, see {@link Replica#handOver}. Any thread. */
  public void handOver() {
    loop.execute(() -> feed(Replica::handOver));
  }

  /** A client wants to know who the members are now. */
  public void onAsking(Asking asking) {
    feed(core -> core.onFetchViews(asking.client(), asking.fetch()));
  }

  /** Results of one bundle of work of the executor. */
  public void onResults(List<ServiceWork.Result> results) {
    if (ports == null) {
      for (ServiceWork.Result result : results) {
        if (result instanceof ServiceWork.Executed executed) {
          guarded(() -> replica.onExecuted(executed.instance(), executed.results()));
          replayed.run();
        }
        startsWithoutState |= result instanceof ServiceWork.StateLost;
      }
      return;
    }
    feed(core -> {
      for (ServiceWork.Result result : results) {
        if (result instanceof ServiceWork.Executed executed) {
          core.onExecuted(executed.instance(), executed.results(), executed.pushes());
          if (executed.skippedPushes() != 0) {
            links.replyToAll(SkippedPushes.NOTICE);
          }
        } else if (result instanceof ServiceWork.RanAhead ahead) {
          core.onRanAhead(ahead.instance(), ahead.results());
        } else if (result instanceof ServiceWork.RollBack undone) {
          core.onRolledBack(undone.instance());
        } else if (result instanceof ServiceWork.Read read && read.timeMicros() >= 0) {
          core.onReadAt(read.request(), read.replier(), read.result(), read.timeMicros());
        } else if (result instanceof ServiceWork.Read read) {
          core.onRead(read.client(), read.request(), read.replier(), read.result());
        } else if (result instanceof ServiceWork.Throttled throttled) {
          ServiceWork.Query query = throttled.query();
          if (query.directOrNull() == null) {
            core.onReadThrottled(query.request(), query.replier(), throttled.dropped());
          } else if (throttled.dropped()) {
            query.directOrNull().onDropped();
          }
        } else if (result instanceof ServiceWork.Installed installed) {
          core.onInstalled(installed.instance(), installed.done());
        } else if (result instanceof ServiceWork.StateLost) {
          core.onStateLost();
        }
      }
    });
  }

  /** Clients' signatures that were checked. */
  public void onChecked(List<SignatureWorker.Job> done) {
    feed(core -> done.forEach(job -> core.onRequestVerified(job.sender, job.request, job.valid)));
  }

  /** The log confirmed records on a thread of its own. */
  public void onPersisted(long ticket) {
    if (enter() && ticket > confirmed) {
      confirmed = ticket;
      guarded(() -> replica.onPersisted(ticket));
    }
  }

  /** Old decisions that a peer wants; none if they cannot be read. */
  public void onDecisionsRead(int requester, long from, List<Record.Decided> decisions) {
    feed(core -> core.onDecisionsRead(requester, from, decisions));
  }

  @Override
  public void onCheckpointed(Checkpoint checkpoint, Manifest manifest) {
    feed(core -> core.onCheckpointed(checkpoint, manifest));
  }

  @Override
  public void onPublished(long instance) {
    feed(core -> core.onPublished(instance));
  }

  @Override
  public void onPieceRead(int requester, long instance, int piece, Bytes bytes) {
    feed(core -> core.onPieceRead(requester, instance, piece, bytes));
  }

  @Override
  public void onReceiving(long instance, BitSet present) {
    feed(core -> core.onReceiving(instance, present));
  }

  @Override
  public void onPieceStored(long instance, int piece) {
    feed(core -> core.onPieceStored(instance, piece));
  }

  @Override
  public void onReceiveFailed(long instance) {
    feed(core -> core.onReceiveFailed(instance));
  }

  /** A piece of others' state came and is right. */
  public void onPieceTaken(int bytes) {
    transfer.onPiece(bytes);
  }

  /** The core noticed something: what an administrator should know of it goes to the log. */
  public void onNoticed(Event event, int peer) {
    long instance = replica == null ? 0 : replica.lastDelivered();
    transfer.onEvent(event, peer, instance);
    if (event == Event.OVER_BUDGET && connected.contains(peer)) {
      links.onRefused(peer);
    }
    if (event == Event.INSTALLED_REGENCY || event == Event.SUSPECTED_LEADER) {
      LOG.info(
          "replica {} regency {} instance {}: {}",
          self,
          replica == null ? 0 : replica.regency(),
          instance,
          event == Event.INSTALLED_REGENCY ? "installed the regency" : "suspects the leader");
    } else if (event == Event.WAITED_FOR_LEASE) {
      LOG.info("replica {}: the change of leader waits for a lease to end", self);
    } else if (event == Event.DIVERGED && replica != null) {
      long first = replica.inspect().divergence().first();
      LOG.error(
          "replica {} instance {}: the service's results diverge from those of other"
              + " replicas: it or its Replier is not deterministic, or this machine is"
              + " faulty",
          self,
          first > 0 ? first : instance);
    }
  }
}
