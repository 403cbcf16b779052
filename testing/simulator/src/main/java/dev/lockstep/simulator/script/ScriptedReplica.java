package dev.lockstep.simulator.script;

import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.disk.Volume;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import java.util.List;
import java.util.function.Predicate;

/** What a script can do with a replica and ask it. */
public final class ScriptedReplica {
  private final Cluster cluster;
  private final int id;
  private final ReplicaNode node;
  private final Recorder recorder;

  ScriptedReplica(Cluster cluster, int id, Recorder recorder) {
    this.cluster = cluster;
    this.id = id;
    this.recorder = recorder;
    node = cluster.node(id);
  }

  /** Kills the process. */
  public void crash() {
    node.kill(0);
  }

  /** Tells it that it will stop. */
  public void handOver() {
    node.handOver();
  }

  /** Starts the process again with what its disk holds. */
  public void restart() {
    node.start();
    World world = cluster.world();
    if (!world.isRunning()) {
      world.runUntil(node::isRunning, world.now());
    }
  }

  /** Cuts the power: the process dies, and what is not synced may be gone. */
  public void cutPower() {
    node.powerCycle(0);
  }

  /** As {@link #cutPower}, and nothing that is not synced is there afterwards. */
  public void cutPowerLosingUnsynced() {
    node.powerCycleLosingUnsynced(0);
  }

  /** Kills the process and damages each of its pieces that the other replica has too. */
  public void damagePiecesSharedWith(int other) {
    node.rotPieces(cluster.node(other));
  }

  /** Tells its core that the service has lost its state. */
  public void loseState() {
    node.loseState();
  }

  /** Kills the process and empties the disk. */
  public void loseDisk() {
    node.loseDisk(0);
  }

  /**
   * Kills the process and keeps only the records of the disk that match, as a careless
   * administrator could.
   */
  public void crashAndKeep(Predicate<Record> kept) {
    node.keepRecords(kept);
  }

  /** Copies its data folder. Returns what kills the process and puts the copy back. */
  public Runnable copyFolder() {
    Volume copy = node.machine().disk().snapshot();
    return () -> {
      node.kill(0);
      node.machine().putBack(copy);
    };
  }

  /** Its next process has code with these versions of the service. */
  public void deploy(int oldestVersion, int newestVersion) {
    node.machine().deploy(oldestVersion, newestVersion);
  }

  /** Its disk takes nothing for so long. */
  public void fillDisk(long micros) {
    node.machine().fillDisk(cluster.world().now() + micros);
  }

  /** No fsync returns for so long. */
  public void stallDisk(long micros) {
    node.machine().stallDisk(cluster.world().now() + micros);
  }

  public void pause() {
    node.machine().pause(Long.MAX_VALUE);
  }

  public void resume() {
    node.machine().resume();
  }

  /** The thread of its protocol works at this part of the usual speed from now on. */
  public void setSpeed(int percent) {
    node.machine().setSpeed(percent);
  }

  /** The clock is wrong by this from now on. */
  public void setClock(long offMicros) {
    node.machine().setClockOffset(offMicros);
  }

  /** Its channel to the other one is made anew; what was under way is lost. */
  public void reconnect(int other) {
    cluster.network().reset(id, other);
  }

  /** Closes its channel to the other one, or opens it again. */
  public void setCut(int other, boolean cut) {
    cluster.network().setCut(id, other, cut);
  }

  public boolean isUp() {
    return node.isUp();
  }

  public long lastDelivered() {
    return node.lastDelivered();
  }

  public long regency() {
    return node.regency();
  }

  public boolean isSynced() {
    return node.replicaOrNull() != null && node.replicaOrNull().status().isSynced();
  }

  public boolean isLearner() {
    return node.replicaOrNull() != null && node.replicaOrNull().status().isLearner();
  }

  /** Whether no more than f replicas would be faulty if this one lost its votes now. */
  public boolean mayLoseVotes() {
    return cluster.mayLoseVotes(id);
  }

  public int pendingRequests() {
    return node.replicaOrNull() == null ? 0 : node.replicaOrNull().status().pendingRequests();
  }

  /** How often it counted the event since the cluster was built. */
  public long count(Event event) {
    return recorder.count(id, event);
  }

  /** What it delivered since its last start. */
  public List<Delivery> delivered() {
    return recorder.delivered(id);
  }

  /** What its disk holds. */
  public List<Record> records() {
    return node.records();
  }

  public String describe() {
    return node.describe();
  }
}
