package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import java.util.ArrayList;
import java.util.List;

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
    StartState state = withGiven(machine.disk().open());
    SimDisk.Stored newest = machine.disk().newestOrNull();
    SimService service =
        new SimService(
            world.config().network().stateBytes(),
            world.config().view().limits().replyCacheBytes(),
            world.config().workload().pushes(),
            world.config().timing().requestTimeout(),
            world.config().rolls()
                ? new SimStore(world.config().checkpointing().pieceBytes(), world.flaw())
                : null);
    if (newest != null && !service.restore(newest.content())) {
      throw new IllegalStateException("a checkpoint of replica " + id + " cannot be read");
    }
    long clockBase = world.storage().nextLong(1_000_000_000L);
    if (state.kind() == StartState.Kind.LOST) {
      machine.forgets();
    }
    process = new ReplicaProcess(world, network, machine, output, service, clockBase);
    process.start(state);
    if (machine.lives() > 1) {
      network.announceRestart(id);
    }
  }

  private StartState withGiven(StartState found) {
    if (given.isEmpty() || found.kind() == StartState.Kind.INTACT) {
      return found;
    }
    List<Record> records = new ArrayList<>();
    given.forEach(view -> records.add(new Record.Certified(view)));
    records.addAll(found.records());
    return found.with(records);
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
    process = null;
    machine.powerDown();
    network.losePending(id);
    if (output == null) {
      world.saw(new Sighting.Crashed(id));
    }
    machine.trace("dies");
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
  boolean isGone() {
    return gone;
  }

  /** The replica is told that it will stop. */
  public void handOver() {
    if (machine.isUp()) {
      process.handOver();
    }
  }

  // ---- deaths that the disk does not survive whole

  /** The machine loses power. */
  public void powerCycle(long until) {
    kill(until);
    machine.disk().powerCycle(world.storage());
    if (machine.disk().isLost()) {
      machine.forgets();
    }
  }

  /** Bits of the vote file flip while the process is down. */
  public void rot(long until) {
    kill(until);
    if (machine.disk().rot(world.storage())) {
      machine.forgets();
      world.figures().happened("log-damaged");
    }
  }

  /** Bits of the newest checkpoint flip while the process is down. */
  public void rotCheckpoint(long until) {
    kill(until);
    if (machine.disk().rotCheckpoint()) {
      world.figures().happened("checkpoint-damaged");
    }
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
    return machine.defers(event) || process.loop().isBusyFor(endpoint, event);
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

  /** The core, or null while the process is down. */
  public Replica replicaOrNull() {
    return process == null ? null : process.replica();
  }

  public long lastDelivered() {
    return process == null ? 0 : process.replica().lastDelivered();
  }

  /** The view in which it works, or the first one before it runs. */
  View view() {
    return process == null ? world.config().view() : process.replica().status().view();
  }

  public long regency() {
    return process == null ? 0 : process.replica().regency();
  }

  public String describe() {
    return machine.name()
        + machine.condition()
        + (process == null ? "" : " " + process.replica().inspect().describe());
  }
}
