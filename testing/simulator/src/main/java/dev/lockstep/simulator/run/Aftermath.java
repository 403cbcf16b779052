package dev.lockstep.simulator.run;

import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.replica.transfer.TransferStatus;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Watches a run after the network has healed, until all that liveness promises has happened. */
@NullMarked
final class Aftermath {
  /**
   * A start that repairs its files waits seconds for an answer, whatever the run's timeouts are.
   */
  private static final long REPAIR_MICROS = 40_000_000;

  /** A stalled group takes the checkpoint that proves a state after 6.4 s (RULES 59). */
  private static final long PROOF_MICROS = 8_000_000;

  private final Cluster cluster;
  private final World world;
  private final RunConfig config;
  private final List<ClientNode> clients;
  private final @Nullable Changes changes;

  /** What was decided when the network healed. */
  private final long healedInstance;

  /** Set when all calls of correct clients are done: what all correct replicas must deliver. */
  private long finalInstance = -1;

  private long finalDeadline;

  /**
   * When the network healed, or the group or a client was last seen to need a replica that repairs
   * its files.
   */
  private long repairedAt;

  private boolean finished;

  /** Starts to watch. */
  Aftermath(Cluster cluster, List<ClientNode> clients, @Nullable Changes changes) {
    this.cluster = cluster;
    this.clients = clients;
    this.changes = changes;
    world = cluster.world();
    config = world.config();
    healedInstance = cluster.decisions();
    repairedAt = config.healAt();
    lookLater();
  }

  boolean isFinished() {
    return finished;
  }

  private void lookLater() {
    world.schedule(world.now() + config.timing().requestTimeout() / 4, this::look);
  }

  private void look() {
    poll();
    long now = world.now();
    if (now < config.healAt() + REPAIR_MICROS
        && members().stream().anyMatch(node -> node.isUp() && !node.isRunning())) {
      repairedAt =
          hasRunningQuorum() && clients.stream().allMatch(this::reachesEnough) ? repairedAt : now;
      world.saw(new Sighting.Repairing());
      finalDeadline = now + config.livenessBound();
    } else if (now < config.healAt() + PROOF_MICROS
        && members().stream()
            .anyMatch(node -> node.isRunning() && node.replicaOrNull().status().isTentative())) {
      world.saw(new Sighting.Repairing());
    }
    boolean done = true;
    boolean served = now >= config.calmUntil() && (changes == null || !changes.isChanging());
    for (ClientNode client : clients) {
      done &= client.isDone();
      served &= client.isServed();
      if (client.oldestPending() + config.livenessBound() < now
          && repairedAt + config.livenessBound() < now) {
        throw new Violation(
            "STALL",
            "calls do not complete: " + client.describePending() + "\n" + describe(cluster));
      }
    }
    if (served) {
      world.stopLoad();
    }
    if (done && !world.wantsLoad()) {
      lookAtReplicas();
    }
    if (!finished) {
      lookLater();
    }
  }

  /** Whether the correct members that may vote now are a quorum in each view that they are in. */
  private boolean hasRunningQuorum() {
    List<ReplicaNode> voters =
        members().stream()
            .filter(node -> node.isRunning() && !node.replicaOrNull().status().isLearner())
            .toList();
    List<Integer> ids = voters.stream().map(ReplicaNode::id).toList();
    return !voters.isEmpty()
        && voters.stream()
            .map(node -> new QuorumSystem(node.replicaOrNull().view(), world.rules().quorum()))
            .allMatch(quorums -> quorums.spare(ids) >= 0);
  }

  /** Whether it has links to f+1 correct members that run (RULES 13). */
  private boolean reachesEnough(ClientNode client) {
    return client.unreachable() == 0
        || members().stream()
                .filter(node -> node.isRunning() && (client.unreachable() >>> node.id() & 1) == 0)
                .count()
            > config.view().faults();
  }

  /** Tells the checkers of delays whether the group is calm, and how long a timeout is. */
  private void poll() {
    boolean isCalm = clients.stream().allMatch(client -> client.oldestPending() >= config.healAt());
    long timeout = 0;
    for (ReplicaNode node : members()) {
      Replica replica = node.replicaOrNull();
      if (replica == null) {
        isCalm &= config.gone().contains(node.id());
        continue;
      }
      CoreStatus status = replica.status();
      isCalm &=
          status.lastDelivered() >= healedInstance
              && !status.isLearner()
              && status.transfer().phase() == TransferStatus.Phase.NONE;
      timeout = Math.max(timeout, replica.inspect().timeoutMicros());
    }
    world.saw(new Sighting.Polled(isCalm && timeout > 0, timeout));
    if (isCalm && changes != null) {
      changes.onCalm();
    }
  }

  /** V4: all correct replicas deliver everything, and those that lost their votes recover. */
  private void lookAtReplicas() {
    if (finalInstance < 0) {
      finalInstance = cluster.decisions();
      finalDeadline = world.now() + config.livenessBound();
    }
    for (ReplicaNode node : members()) {
      if (config.gone().contains(node.id())) {
        continue;
      }
      Replica replica = node.replicaOrNull();
      if (replica == null
          || replica.lastDelivered() < finalInstance
          || replica.status().isLearner()) {
        if (world.now() > finalDeadline) {
          boolean transferring =
              replica != null && replica.status().transfer().phase() != TransferStatus.Phase.NONE;
          throw new Violation(
              transferring ? "V5" : "V4",
              "not all correct replicas have recovered and delivered "
                  + finalInstance
                  + ": "
                  + node.describe()
                  + "\n"
                  + describe(cluster));
        }
        return;
      }
    }
    finished = world.isSettled() || world.now() > finalDeadline;
  }

  /** The correct members of the newest view; nothing is promised to those who had to go. */
  private List<ReplicaNode> members() {
    View newest = config.view();
    for (ReplicaNode node : cluster.correctNodes()) {
      Replica replica = node.replicaOrNull();
      newest = replica != null && replica.view().id() > newest.id() ? replica.view() : newest;
    }
    View last = newest;
    return cluster.correctNodes().stream().filter(node -> last.contains(node.id())).toList();
  }

  /** The state of all replicas, for a report of a stall. */
  static String describe(Cluster cluster) {
    World world = cluster.world();
    StringBuilder out = new StringBuilder();
    for (ReplicaNode node : cluster.correctNodes()) {
      out.append("  ").append(node.describe()).append('\n');
    }
    for (int id : world.byzantine()) {
      out.append("  ").append(world.name(id)).append(' ');
      out.append(world.config().adversaries().get(id)).append('\n');
    }
    return out.toString();
  }
}
