package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.simulator.Sighting;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * One replica: its {@link Machine}, and the processes that run on it one after the other. What
 * kills a process or starts one happens here; what the process does with its time is in {@link
 * ReplicaProcess}.
 */
public final class ReplicaNode {
  private final World world;
  private final SimNetwork network;
  private final int id;

  /** Null when the replica is correct. */
  private final CoreOutput output;

  private final Machine machine;

  /** The last process, unless it was killed; a core that halted can still be asked. */
  private ReplicaProcess process;

  /** It was never asked to join. */
  private boolean idle;

  /** What whoever set the machine up last has put there: proofs of the newest views. */
  private List<CertifiedView> given = List.of();

  private final boolean gone;
  private long downUntil;

  /**
   * @param twin number of this one among the nodes of a Byzantine replica
   * @param output where what the core says goes instead of the network; null for a correct one
   */
  ReplicaNode(World world, SimNetwork network, int id, int twin, CoreOutput output) {
    this.world = world;
    this.network = network;
    this.id = id;
    this.output = output;
    machine = new Machine(world, id, twin, this::dieUntil);
    gone = output == null && world.config().gone().contains(id);
    idle = id >= world.config().replicas();
  }

  // ---- processes

  /** The replica may start from now on, and trusts these views when it has none of its own. */
  public void setUp(List<CertifiedView> views) {
    given = List.copyOf(views);
    if (idle) {
      idle = false;
      start();
    }
  }

  /** Whether it was never asked to join. */
  public boolean isIdle() {
    return idle;
  }

  /** Starts a process if none is running. */
  public void start() {
    if (machine.isUp() || machine.isHalted() || idle || downUntil == Long.MAX_VALUE) {
      return;
    }
    machine.powerUp();
    if (output == null) {
      machine.mayDropVersions(world.serviceVersion());
    }
    process = new ReplicaProcess(world, network, machine, output, given);
    process.start();
  }

  /** Starts the process unless another fault keeps it down. */
  public void restartIfDue() {
    if (!machine.isUp() && world.now() >= downUntil) {
      start();
    }
  }

  /** The process dies; what it has written stays in the file. */
  public void kill(long until) {
    if (!machine.isUp()) {
      downUntil = Math.max(downUntil, until);
      return;
    }
    downUntil = until;
    close();
    network.losePending(id);
    if (output == null) {
      world.saw(new Sighting.Crashed(id));
    }
    machine.trace("dies");
  }

  /** The process ends, and nobody hears of it. */
  void close() {
    ReplicaProcess last = process;
    process = null;
    machine.powerDown();
    if (last != null) {
      last.unwind();
    }
  }

  /** The process is stopped in order, and started again no sooner than at this time. */
  public void shutDown(long until) {
    if (isRunning()) {
      process.shutDown(() -> dieUntil(until));
      network.losePending(id);
    }
  }

  /** It died by itself, and somebody will start it again. */
  private void dieUntil(long until) {
    kill(until);
    world.schedule(Math.max(until, world.now() + 1), this::restartIfDue);
  }

  /** The process dies and never comes back. */
  public void leave() {
    kill(Long.MAX_VALUE);
  }

  /** Whether it will never be there again; known from the start, since it counts against f. */
  public boolean isGone() {
    return gone;
  }

  /** The replica is told that it will stop. */
  public void handOver() {
    if (isRunning()) {
      process.handOver();
    }
  }

  /** Its core hears that the service has lost its state. Only while it runs. */
  public void loseState() {
    process.tell(core -> {
      saw(new Sighting.Damaged(id));
      core.onStateLost();
    });
  }

  // ---- deaths that the disk does not survive whole

  /** The machine loses power. */
  public void powerCycle(long until) {
    kill(until);
    cutPower(world.storage());
  }

  /** The same, and nothing survives that is not synced. */
  public void powerCycleLosingUnsynced(long until) {
    kill(until);
    cutPower(null);
  }

  private void cutPower(SplittableRandom survivalOrNull) {
    machine.disk().cutPower(survivalOrNull);
    if (!world.config().durable() && machine.lives() > 0) {
      machine.forgets();
    }
  }

  /** Bits of the vote file flip while the process is down. */
  public void rot(long until) {
    kill(until);
    if (machine.disk().rot(world.storage())) {
      machine.forgets();
      world.figures().happened("log-damaged");
      saw(new Sighting.Damaged(id));
    }
  }

  /** Bits of the newest checkpoint flip while the process is down. */
  public void rotCheckpoint(long until) {
    kill(until);
    if (machine.disk().rotCheckpoint(world.storage())) {
      world.figures().happened("checkpoint-damaged");
    }
  }

  /** The process dies, and bits flip in each of its pieces that the other one has too. */
  public void rotPieces(ReplicaNode other) {
    kill(0);
    machine.disk().sharedPieces().stream()
        .filter(other.machine.disk().sharedPieces()::contains)
        .forEach(each -> machine.disk().damagePiece(each, world.storage()));
    saw(new Sighting.Damaged(id));
  }

  /** The machine comes back with an empty disk. */
  public void loseDisk(long until) {
    kill(until);
    machine.disk().lose();
    machine.forgets();
  }

  // ---- what others ask

  /** What can happen to it without the process noticing more than that. */
  public Machine machine() {
    return machine;
  }

  /**
   * True when the process cannot handle this event now: there is none, or it will come again.
   *
   * @param endpoint as in {@link SimLoop#isBusyFor}
   */
  boolean defers(int endpoint, EventQueue.Event event) {
    return !isRunning()
        || machine.defers(event)
        || process.environment().loop().isBusyFor(endpoint, event);
  }

  /** A frame of a peer's storage arrives. False if nobody is there to take it. */
  boolean takeFrame(int from, byte[] frame, EventQueue.Event event) {
    if (!isUp() || !process.takesFrames()) {
      return false;
    }
    if (!machine.defers(event) && !process.environment().loop().isBusyFor(from, event)) {
      process.receiveFrame(from, frame);
    }
    return true;
  }

  /**
   * The process dies, and the log keeps only these records, as a careless administrator could do
   * it.
   */
  public void keepRecords(Predicate<Record> kept) {
    kill(0);
    machine.disk().keep(kept);
    saw(new Sighting.Damaged(id));
  }

  /** What its log holds, or is about to. */
  public List<Record> records() {
    List<Record> all = new ArrayList<>(machine.disk().records());
    if (process != null) {
      process.unconfirmed().stream().filter(each -> !all.contains(each)).forEach(all::add);
    }
    return all;
  }

  /** What it says of itself. Only while it runs. */
  public ReplicaStatus health() {
    return process.assembly().statusNow();
  }

  /** How many more members may stop, by its judgement. Only while it runs. */
  public int spareMembers() {
    return process.assembly().spareMembers();
  }

  void saw(Sighting sighting) {
    if (output == null) {
      world.saw(sighting);
    }
  }

  /** Whether a process is up, and has finished its start. */
  public boolean isRunning() {
    return isUp() && process.isAlive() && process.isListening();
  }

  /** The running process. Only while it {@link #isUp}. */
  ReplicaProcess process() {
    return process;
  }

  public int id() {
    return id;
  }

  public boolean isUp() {
    return machine.isUp();
  }

  /** The core, or null while the process is down or starts. */
  public Replica replicaOrNull() {
    return process == null || !process.isListening() ? null : process.replica();
  }

  public long lastDelivered() {
    return replicaOrNull() == null ? 0 : process.replica().lastDelivered();
  }

  /** The view in which it works, or the first one before it runs. */
  View view() {
    return replicaOrNull() == null ? world.config().view() : process.replica().status().view();
  }

  public long regency() {
    return replicaOrNull() == null ? 0 : process.replica().regency();
  }

  public String describe() {
    return machine.name()
        + machine.condition()
        + (process == null
            ? ""
            : " " + (process.isListening() ? process.replica().inspect().describe() : "starting"));
  }

  /** The client has lost its connection to this running replica, or has one again. */
  public void setGone(ClientId client, boolean isGone) {
    process().tell(core -> core.setGone(client, isGone));
  }
}
