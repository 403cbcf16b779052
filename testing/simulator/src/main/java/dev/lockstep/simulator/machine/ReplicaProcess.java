package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.plan.LeaseDraw;
import dev.lockstep.simulator.plan.RunConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * One process of a replica: hosts the real {@link Replica}, and feeds it with events, one after the
 * other. What the core wants done is in {@link ReplicaPorts}.
 */
final class ReplicaProcess implements SimReplica {
  /** A timer fires no sooner than this after it is set. */
  private static final long TIMER_GRAIN = 20;

  /** Looking at everything that is held takes time. */
  private static final int HOLDINGS_REPORTED_EVERY = 8;

  private static final long NEVER = Long.MAX_VALUE;

  private final World world;
  private final Machine machine;
  private final int id;

  /** Which of the machine's processes it is. */
  private final int life;

  private final Replica replica;
  private final SimLoop loop;
  private final SimExecution execution;
  private final ReplicaPorts ports;

  /** ACCEPTs that were signed or checked, of which the core was not told yet. */
  private final ArrayDeque<Runnable> answers = new ArrayDeque<>();

  private final boolean checksClients;
  private final int bundle;

  /** What the monotonic clock showed when virtual time began. */
  private final long clockBase;

  private final int clockSpeed;

  private long wakeAt = NEVER;
  private boolean flushDue;
  private int flushes;

  /** What the event that is under way has taken so far, in nanoseconds, without its checks. */
  private long spent;

  /** How many signatures had been checked when it began. */
  private long checkedBefore;

  /** What the core said of its state when it was last looked at. */
  private boolean tentative;

  /**
   * @param output where what the core says goes instead of the network; null for a correct replica
   */
  ReplicaProcess(
      World world,
      SimNetwork network,
      Machine machine,
      CoreOutput output,
      SimService service,
      long clockBase) {
    this.world = world;
    this.machine = machine;
    this.clockBase = clockBase;
    clockSpeed = LeaseDraw.clockSpeed(world.config(), machine.id());
    id = machine.id();
    life = machine.lives();
    RunConfig config = world.config();
    bundle = config.network().bundle();
    checksClients = config.view().requestsAreSigned();
    Signer signer = world.crypto().replicaSigner(id);
    loop = new SimLoop(world, this);
    execution = new SimExecution(world, this, service);
    ports = new ReplicaPorts(world, network, machine, this, output, execution, signer);
    replica =
        new Replica(
            new ReplicaConfig(
                id,
                RunConfig.CLUSTER,
                config.view(),
                config.timing(),
                config.budgets(),
                world.crypto().secretDigest(id * 2L + machine.twin()),
                config.checkpointing()),
            world.rules(),
            signer,
            world.flaw().verifier(world.crypto()),
            ports);
  }

  void start(StartState state) {
    if (isCorrect()) {
      world.saw(new Sighting.Started(id, state));
      world.saw(new Sighting.Clock(id, machine.wall()));
    }
    if (world.isTracing()) {
      Checkpoint newest = state.checkpoint();
      world.trace(
          machine.name(),
          "starts "
              + state.kind()
              + " with "
              + state.records().size()
              + " records"
              + (newest == null ? "" : " after a checkpoint of " + newest.instance()));
    }
    StartState seen = Restart.seenByTheCore(state, world.flaw());
    work(
        Costs.TASK_NANOS,
        () -> {
          // As a real host does with a long log: decisions ahead of the start, in parts.
          List<Record> rest = new ArrayList<>();
          int ahead = seen.records().size() / 2;
          for (Record record : seen.records()) {
            if (ahead-- > 0 && record instanceof Record.Decided decided) {
              replica.replay(seen, List.of(decided), monotonic(), machine.wall());
            } else {
              rest.add(record);
            }
          }
          replica.start(seen.with(rest), monotonic(), machine.wall());
          execution.tellDeadline();
        });
    after();
  }

  Replica replica() {
    return replica;
  }

  ReplicaPorts ports() {
    return ports;
  }

  int id() {
    return id;
  }

  String name() {
    return machine.name();
  }

  boolean isCorrect() {
    return machine.isCorrect();
  }

  private long monotonic() {
    return world.now() * clockSpeed / LeaseDraw.EXACT + clockBase;
  }

  /** The first virtual time at which the monotonic clock shows this. */
  private long virtual(long monotonic) {
    long since = Math.max(0, Math.min(monotonic - clockBase, NEVER / 2 / LeaseDraw.EXACT));
    return (since * LeaseDraw.EXACT + clockSpeed - 1) / clockSpeed;
  }

  // ---- events

  /**
   * Lets something happen on the protocol's thread, or as soon as that has time; it is void once
   * the process is gone.
   */
  void at(long time, Runnable action) {
    world.schedule(time, new Step(action));
  }

  /** Tells the core something that the protocol's thread has done itself. */
  void atEndOfTurn(Runnable answer) {
    answers.add(answer);
  }

  /** Lets something happen on another thread of the process, which the core does not notice. */
  void beside(long time, Runnable action) {
    world.schedule(
        time,
        new EventQueue.Event() {
          @Override
          public void happen() {
            if (takes(this)) {
              action.run();
            }
          }
        });
  }

  /** Whether the event may happen now: else it is void, or comes again. */
  boolean takes(EventQueue.Event event) {
    return machine.runs(life) && !machine.defers(event);
  }

  SimLoop loop() {
    return loop;
  }

  private class Step implements EventQueue.Event {
    private final Runnable action;

    Step(Runnable action) {
      this.action = action;
    }

    @Override
    public final void happen() {
      if (!takes(this) || isVoid() || loop.isBusyFor(SimLoop.TASK, this)) {
        return;
      }
      handle(Costs.TASK_NANOS, action);
      finish();
    }

    boolean isVoid() {
      return false;
    }

    void finish() {
      after();
    }
  }

  private void handle(long nanos, Runnable action) {
    work(
        nanos,
        () -> {
          replica.onTime(monotonic(), machine.wall());
          if (isRunning()) {
            action.run();
          }
        });
  }

  /**
   * The protocol's thread does something.
   *
   * @param nanos what that takes, but for what is sent and for signatures that are checked
   */
  private void work(long nanos, Runnable action) {
    spent = nanos;
    checkedBefore = world.crypto().verifications();
    guarded(action);
    if (isCorrect()) {
      loop.spend(spent());
    }
  }

  /** What happens now takes so much more. */
  void spend(long nanos) {
    spent += nanos;
  }

  /** A signature was checked that another thread has to check. */
  void checksElsewhere() {
    checkedBefore++;
  }

  /** When what the core wants now will be done, in microseconds of virtual time. */
  long whenDone() {
    return loop.whenFree() + spent() / 1_000;
  }

  private long spent() {
    long checks = world.crypto().verifications() - checkedBefore;
    return machine.takes(spent + checks * world.config().network().crypto() * 1_000);
  }

  private boolean isRunning() {
    return machine.runs(life);
  }

  /** No event of a core may throw, whatever it is fed. */
  private void guarded(Runnable action) {
    try {
      action.run();
    } catch (Violation e) {
      throw e;
    } catch (RuntimeException e) {
      StringWriter stack = new StringWriter();
      e.printStackTrace(new PrintWriter(stack));
      throw new Violation("EXCEPTION", machine.name() + " threw " + stack);
    }
  }

  /** What a host does after each event: sooner or later a flush, and the next timer. */
  private void after() {
    if (!isRunning()) {
      return;
    }
    if (bundle == 0) {
      work(0, this::flush);
      if (isRunning()) {
        arm();
      }
    } else if (!flushDue) {
      flushDue = true;
      world.schedule(world.now() + world.hardware().nextInt(bundle), new Flush());
    }
  }

  private void flush() {
    replica.endTurn();
    while (isRunning() && !answers.isEmpty()) {
      answers.poll().run();
      if (isRunning() && answers.isEmpty()) {
        replica.endTurn();
      }
    }
    execution.endTurn();
    if (isCorrect() && isRunning() && ++flushes % HOLDINGS_REPORTED_EVERY == 0) {
      reportHoldings();
    }
    if (machine.isAmnesiac() && isRunning() && !replica.status().isLearner()) {
      machine.recovered();
    }
  }

  private final class Flush extends Step {
    Flush() {
      super(
          () -> {
            flushDue = false;
            flush();
          });
    }

    /** Not what comes after other events, which would ask for the next flush. */
    @Override
    void finish() {
      if (isRunning()) {
        arm();
      }
    }
  }

  private void arm() {
    long deadline = replica.nextDeadline();
    if (deadline == NEVER) {
      return;
    }
    long at = Math.max(world.now() + TIMER_GRAIN, virtual(deadline));
    if (at < wakeAt) {
      wakeAt = at;
      world.schedule(at, new Wake(at));
    }
  }

  private final class Wake extends Step {
    private final long at;

    Wake(long at) {
      super(() -> wakeAt = NEVER);
      this.at = at;
    }

    /** An earlier one was set since. */
    @Override
    boolean isVoid() {
      return wakeAt != at;
    }
  }

  @Override
  public void receive(int from, Message.ReplicaMessage message) {
    if (isCorrect()) {
      world.saw(new Sighting.Received(from, id, message));
    }
    long began = world.handlingListenerOrNull() == null ? 0 : System.nanoTime();
    long taking = Costs.received(Costs.bytes(message));
    handle(
        taking,
        () -> {
          world.flaw().receives(replica, message);
          replica.onMessage(from, message);
        });
    if (isCorrect()) {
      loop.account(from, spent() - taking);
    }
    if (isCorrect() && began != 0) {
      world.handlingListenerOrNull().handled(message, System.nanoTime() - began);
    }
    after();
  }

  @Override
  public void receiveFromClient(ClientId client, Message.FromClient message) {
    if (message instanceof Message.ClientRequest request) {
      receiveRequest(client, request);
    } else if (message instanceof Message.FetchViews fetch) {
      handle(Costs.received(Costs.bytes(message)), () -> replica.onFetchViews(client, fetch));
      after();
    }
  }

  private void receiveRequest(ClientId client, Message.ClientRequest message) {
    Request request = message.request();
    if (checksClients
        && request.kind() != Request.Kind.UNORDERED
        && !world
            .crypto()
            .client(
                request.client(),
                Statements.request(RunConfig.CLUSTER, request.digest()),
                request.signature())) {
      return;
    }
    if (request.kind() == Request.Kind.UNORDERED && isCorrect()) {
      world.saw(new Sighting.ReadArrived(id(), request.digest()));
    }
    handle(Costs.TASK_NANOS, () -> replica.onClientRequest(client, message));
    after();
  }

  void handOver() {
    handle(Costs.TASK_NANOS, replica::handOver);
    after();
  }

  @Override
  public void reconnected(int peer) {
    handle(Costs.TASK_NANOS, () -> replica.onReconnect(peer));
    after();
  }

  void disconnected(int peer) {
    handle(Costs.TASK_NANOS, () -> replica.onDisconnect(peer));
    after();
  }

  // ---- what the checkers see of it

  private void reportHoldings() {
    CoreStatus status = replica.status();
    int most = 0;
    for (View.Member member : status.view().members()) {
      most = Math.max(most, replica.inspect().sponsoredRequests(member.replica()));
    }
    world.saw(new Sighting.Held(id, status.openInstances(), most, status.pendingRequests()));
  }

  /** It took up a state of others, which may be anything until it is proved. */
  void becameTentative() {
    tentative = true;
  }

  /**
   * Whether what it delivers and executes is what a correct replica has. A state that is not proved
   * may be anything.
   */
  boolean reportsState() {
    if (isCorrect() && tentative && !replica.status().isTentative()) {
      tentative = false;
      world.saw(new Sighting.Proved(id, replica.lastDelivered() - 1));
    }
    return isCorrect() && !replica.status().isTentative();
  }

  /** Before anything that a replica may do only once its state is proved. */
  void noteProved() {
    if (tentative && isRunning() && !replica.status().isTentative()) {
      tentative = false;
      if (isCorrect()) {
        world.saw(new Sighting.Proved(id, replica.lastDelivered()));
      }
    }
  }
}
