package dev.lockstep.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.assembly.LoopPorts;
import dev.lockstep.replica.checkpoints.CheckpointHost;
import dev.lockstep.replica.checkpoints.ReadBack;
import dev.lockstep.replica.clients.ClientLane;
import dev.lockstep.replica.clients.ClientRoutes;
import dev.lockstep.replica.clients.FakeConnection;
import dev.lockstep.replica.clients.RequestHandover;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import dev.lockstep.replica.clients.SignatureWorker;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.SystemEnvironment;
import dev.lockstep.storage.TaskQueue;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A replica that is a whole group, on a loop that runs when it is told to. */
class ProtocolLoopTest {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final long PATIENCE_SECONDS = 20;

  /** Confirms what the test wants it to. */
  private static final class WithholdingLog implements VoteLog {
    final List<Long> tickets = new ArrayList<>();
    final List<Integer> bundles = new ArrayList<>();
    private int sinceFlush;
    boolean confirmsAtOnce;
    RuntimeException failure;
    Error error;

    @Override
    public StartState start(Checkpoint checkpoint) {
      return StartState.fresh();
    }

    @Override
    public void append(long ticket, Record record) {
      if (error != null) {
        throw error;
      }
      if (failure != null) {
        throw failure;
      }
      tickets.add(ticket);
      sinceFlush++;
    }

    @Override
    public long flush() {
      if (sinceFlush > 0) {
        bundles.add(sinceFlush);
        sinceFlush = 0;
      }
      return confirmsAtOnce ? last() : 0;
    }

    long last() {
      return tickets.isEmpty() ? 0 : tickets.get(tickets.size() - 1);
    }

    @Override
    public List<Record.Decided> read(long from, long to, int bytes) {
      return List.of();
    }

    @Override
    public boolean storesDecisions() {
      return true;
    }

    @Override
    public void truncate(long below) {}

    @Override
    public void close() {}
  }

  /** Knows nothing and says nothing. */
  private static final class Mute implements SingleExecutable, Recoverable {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  private static final Verifier CREDULOUS =
      new Verifier() {
        @Override
        public boolean replica(int replica, byte[] statement, Bytes signature) {
          return true;
        }

        @Override
        public boolean client(ClientId client, byte[] statement, Bytes signature) {
          return true;
        }

        @Override
        public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
          return false;
        }
      };

  private final View view =
      View.genesis(
          View.Mode.CRASH, 1, List.of(1), 0, Limits.defaults(View.RequestAuthentication.SIGNED));
  private final TestLoop turns = new TestLoop();
  private final Environment environment =
      new SystemEnvironment() {
        @Override
        public TaskQueue queue(String name) {
          return new ReplicaThreads.LoopQueue(turns.loop());
        }

        @Override
        public long wallMicros() {
          clockReadings++;
          return super.wallMicros();
        }
      };
  private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
  private final FreeSpace space = new FreeSpace(0, freeBytes::get, command -> false);
  private final FailStop failStop = new FailStop(0, () -> {});
  private final ReplicaCounters counters = new ReplicaCounters(0);
  private final ClientRoutes routes = new ClientRoutes(event -> {}, (client, isGone) -> {});

  /** Only the clients are there. */
  private final Links links =
      (Links)
          Proxy.newProxyInstance(
              Links.class.getClassLoader(),
              new Class<?>[] {Links.class},
              (self, method, given) -> {
                if (method.getName().equals("reply")) {
                  routes.reply((ClientId) given[0], (Message.ToClient) given[1], null);
                } else if (method.getName().equals("flush")) {
                  routes.flush();
                }
                return method.getReturnType() == boolean.class ? false : null;
              });

  private final WithholdingLog log = new WithholdingLog();
  private final ProtocolLoop protocol =
      new ProtocolLoop(0, environment, links, view, counters, failStop, space);
  private int clockReadings;
  private final ServiceExecutor executor;
  private final SignatureWorker signatures;
  private final CheckpointHost checkpoints;
  private final LoopPorts ports;
  private final FakeConnection alice = new FakeConnection(ALICE, turns.loop());

  ProtocolLoopTest() {
    Mute service = new Mute();
    executor =
        new ServiceExecutor(
            0,
            service,
            service,
            null,
            1 << 20,
            counters,
            Environment.SYSTEM,
            results -> turns.loop().execute(() -> protocol.onResults(results)),
            failStop::stop);
    signatures =
        new SignatureWorker(Environment.SYSTEM, CREDULOUS, protocol::onChecked, protocol::halt);
    checkpoints =
        new CheckpointHost(
            0,
            CheckpointStore.inMemory(Digest.ZERO),
            counters,
            Environment.SYSTEM,
            Runnable::run,
            turns.loop(),
            protocol,
            new ReadBack(null),
            failStop::stop);

    ports =
        new LoopPorts(
            0,
            protocol,
            links,
            executor,
            false,
            Bytes::new,
            CREDULOUS,
            signatures,
            log,
            checkpoints,
            Runnable::run,
            counters);
    RequestHandover handover = new RequestHandover(turns.loop(), protocol::onRequests);
    ClientLane lane =
        new ClientLane(turns.loop(), handover, counters, System::nanoTime, (_, _) -> {});
    alice.attach(lane);
    lane.add(alice);
    routes.add(alice, lane);
    executor.start();
  }

  @AfterEach
  void end() throws InterruptedException {
    executor.end();
    signatures.end();
    checkpoints.end();
  }

  private void start() {
    Replica core =
        new Replica(
            new ReplicaConfig(
                0,
                Digest.ZERO,
                view,
                ReplicaConfig.Timing.defaults(),
                ReplicaConfig.Budgets.defaults(),
                new Digest(1, 2, 3, 4),
                ReplicaConfig.Checkpointing.NONE),
            Rules.standard(),
            Bytes::new,
            CREDULOUS,
            ports);
    protocol.start(core, ports, StartState.fresh());
    turns.run();
  }

  /** A pause of the process within a turn must not leave a lease with the time from before it. */
  @Test
  void leasesNeverUseTheTimeAtWhichTheTurnBegan() {
    start();
    Request read = new Request(Request.Kind.UNORDERED, ALICE, 0, 1, Bytes.EMPTY, Bytes.EMPTY);
    protocol.onRequests(List.of(open(1)));
    int before = clockReadings;
    protocol.onRequests(List.of(new Incoming(ALICE, new Message.ClientRequest(read, 0))));
    assertThat(clockReadings).isEqualTo(before);
    protocol.onRequests(
        List.of(new Incoming(ALICE, new Message.ClientRequest(read, LeasedReply.asking(0)))));
    assertThat(clockReadings).isEqualTo(before + 1);
    protocol.onMessage(1, new LeaseMessage(LeaseMessage.Step.ASK, 0, 0, 1, 1));
    assertThat(clockReadings).isEqualTo(before + 2);
  }

  private static Incoming open(long nonce) {
    long deadline = (System.currentTimeMillis() + 10_000) * 1000;
    Request request =
        new Request(
            Request.Kind.OPEN,
            ALICE,
            0,
            0,
            new OpenSession(nonce, deadline, 0).encode(),
            Bytes.EMPTY);
    return new Incoming(ALICE, new Message.ClientRequest(request, 0));
  }

  /** Runs turns, for what the service's thread has to say too, until there are so many replies. */
  private void awaitReplies(int count) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (alice.sent.size() < count && System.nanoTime() < end) {
      turns.run();
      Thread.onSpinWait();
    }
    assertThat(alice.sent).hasSize(count);
  }

  private void assertOpened(int reply) throws DecodeException {
    Message message = Codec.decode(alice.sent.get(reply), view.codecLimits());
    assertThat(((Message.Reply) message).outcome()).isEqualTo(Outcome.OPENED);
  }

  @Test
  void nothingLeavesBeforeTheLogHasConfirmedWhatItStandsFor() throws Exception {
    start();
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(log.tickets).isNotEmpty();
    turns.advanceMillis(1);
    assertThat(protocol.status().lastDelivered()).isZero();
    assertThat(alice.sent).isEmpty();

    // A confirmation of less than that changes nothing.
    protocol.onPersisted(log.last() - 1);
    turns.run();
    assertThat(protocol.status().lastDelivered()).isZero();
    while (protocol.status().lastDelivered() == 0) {
      long before = log.last();
      protocol.onPersisted(before);
      turns.run();
      assertThat(protocol.status().lastDelivered() > 0 || log.last() > before).isTrue();
    }
    awaitReplies(1);
    assertOpened(0);
    assertThat(alice.flushed).isEqualTo(1);
    assertThat(failStop.reasonOrNull()).isNull();
  }

  @Test
  void whatIsConfirmedAtOnceNeedsNoFurtherTurn() throws Exception {
    log.confirmsAtOnce = true;
    start();
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(protocol.status().lastDelivered()).isEqualTo(1);
    awaitReplies(1);
    assertOpened(0);
  }

  @Test
  void requestsOfOneTurnAreOneBatch() throws Exception {
    log.confirmsAtOnce = true;
    start();
    protocol.onRequests(List.of(open(1), open(2)));
    protocol.onRequests(List.of(open(3)));
    turns.run();
    assertThat(protocol.status().lastDelivered()).isEqualTo(1);
    awaitReplies(3);
  }

  @Test
  void eventsBeforeTheStartAndAfterAHaltAreDropped() {
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(protocol.runningOrNull()).isNull();
    start();
    assertThat(protocol.runningOrNull()).isNotNull();
    protocol.halt("enough");
    protocol.halt("really");
    assertThat(failStop.reasonOrNull()).isEqualTo("enough");
    protocol.onRequests(List.of(open(1)));
    protocol.onPersisted(1);
    turns.run();
    assertThat(log.tickets).isEmpty();
    assertThat(protocol.runningOrNull()).isNull();
  }

  @Test
  void aCoreThatThrowsStopsTheReplica() {
    start();
    log.failure = new IllegalStateException("not what was promised");
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(failStop.reasonOrNull())
        .contains("internal error")
        .contains("not what was promised");
    assertThat(protocol.runningOrNull()).isNull();
  }

  /** A core that was left in the middle of an event by an Error is no better than a wrong one. */
  @Test
  void anErrorStopsTheReplicaToo() {
    start();
    log.error = new OutOfMemoryError("for the test");
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(failStop.reasonOrNull()).contains("internal error");
    assertThat(protocol.runningOrNull()).isNull();
  }

  /** While the log still has room for what others order. */
  @Test
  void clientsAreToldBusyBeforeTheDiskIsFull() {
    start();
    freeBytes.set(FreeSpace.FLOOR_BYTES - 1);
    space.look();
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(log.tickets).isEmpty();
    freeBytes.set(FreeSpace.LOW_BYTES + 1);
    space.look();
    assertThat(space.isLow()).as("until there is clearly more").isTrue();
    freeBytes.set(2 * FreeSpace.LOW_BYTES);
    space.look();
    protocol.onRequests(List.of(open(1)));
    turns.run();
    assertThat(log.tickets).isNotEmpty();
  }

  @Test
  void saysWhoIsConnected() {
    protocol.onConnected(3);
    protocol.onConnected(1);
    protocol.onConnected(2);
    protocol.onDisconnected(3);
    assertThat(protocol.connected()).containsExactly(1, 2);
  }
}
