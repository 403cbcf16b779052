package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.World;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The fault that tests leases. A leader hears nothing of its replacement, while clients go on
 * reading from it. It gets no writes either, because an undecided proposal would hold its reads
 * back.
 */
@NullMarked
final class StaleLeaders {
  /** What else happens when the leader is cut off. */
  private enum Twist {
    NOTHING,
    /** Its process stands still for a while. */
    PAUSE,
    /** The others restart, and so forget their grants. */
    RESTARTS,
    /** The last grants arrive late. */
    LATE_GRANTS,
    /** Lease messages still pass. */
    LEASES_PASS,
    /** One follower stays with it. */
    COMPANION,
    /** It leaves instances open, and its successor is the last to decide them. */
    OPEN_INSTANCES
  }

  /** A strike lasts for a lease and so many timeouts. */
  private static final int TIMEOUTS = 4;

  private static final int READS = 60;

  private final Cluster cluster;
  private final World world;
  private final List<ClientNode> clients;
  private final SplittableRandom random;

  private Twist twist = Twist.NOTHING;
  private int leader;
  private int companion;
  private int successor;
  private long regency;
  private long lease;
  private long cutAt;
  private long until;

  StaleLeaders(Cluster cluster, List<ClientNode> clients, SplittableRandom random) {
    this.cluster = cluster;
    world = cluster.world();
    this.clients = clients;
    this.random = random;
  }

  /** Strikes as soon as there is a leader with leases, and again until the network heals. */
  void strike() {
    if (world.isHealed()) {
      return;
    }
    long timeout = world.config().timing().requestTimeout();
    for (ReplicaNode node : cluster.correctNodes()) {
      Replica core = node.replicaOrNull();
      if (core != null && world.now() >= until && leads(node, core.status())) {
        begin(node, core.status(), timeout);
      }
    }
    world.schedule(Math.max(world.now(), until) + timeout, this::strike);
  }

  private static boolean leads(ReplicaNode node, CoreStatus status) {
    return status.isSynced()
        && status.view().leader(status.regency()) == node.id()
        && LeasePolicy.of(status.view()) > 0;
  }

  private void begin(ReplicaNode node, CoreStatus status, long timeout) {
    twist = Twist.values()[random.nextInt(Twist.values().length)];
    leader = node.id();
    companion = twist == Twist.COMPANION ? status.view().leader(status.regency() - 1) : leader;
    regency = status.regency();
    successor = status.view().leader(regency + 1);
    lease = LeasePolicy.of(status.view());
    cutAt = world.now() + timeout / 4;
    until = cutAt + lease + TIMEOUTS * timeout;
    for (int i = 0; i < READS; i++) {
      ClientNode reader = clients.get(random.nextInt(clients.size()));
      // Half of them come when the lease ends.
      long at =
          i % 2 == 0 ? random.nextLong(cutAt, until) : cutAt + lease - random.nextLong(lease / 3);
      world.schedule(at, () -> probe(reader));
    }
    world.schedule(cutAt, () -> cut(node, timeout));
    world.figures().happened("stale-leader");
    world.trace("world", "STRIKES stale-leader at replica " + leader + " with " + twist);
  }

  /** A client that lacks links needs a timeout for each ordered read, and would never catch up. */
  private void probe(ClientNode reader) {
    if (!world.isHealed() && reader.unreachable() == 0) {
      reader.probe();
    }
  }

  private void cut(ReplicaNode node, long timeout) {
    if (world.isHealed()) {
      return;
    }
    if (twist == Twist.PAUSE) {
      long end = Math.min(cutAt + random.nextLong(lease + 2 * timeout), world.config().healAt());
      node.machine().pause(end);
      world.schedule(end, node.machine()::resumeIfDue);
    } else if (twist == Twist.RESTARTS) {
      for (ReplicaNode other : cluster.correctNodes()) {
        if (other.id() != leader && other.isUp()) {
          other.kill(cutAt + 1);
          world.schedule(cutAt + 1, other::restartIfDue);
        }
      }
    }
  }

  /** Whether the message must not arrive now. */
  boolean loses(int from, int to, Message message) {
    if (world.now() >= until || world.isHealed()) {
      return false;
    }
    if (from >= world.replicas() || to >= world.replicas()) {
      return isWithLeader(to)
          && twist != Twist.OPEN_INSTANCES
          && message instanceof Message.ClientRequest request
          && request.request().kind() != Request.Kind.UNORDERED;
    }
    if (twist == Twist.OPEN_INSTANCES && keepsOpen(to, message)) {
      return true;
    }
    if (isWithLeader(from) == isWithLeader(to)) {
      return false;
    }
    if (message instanceof LeaseMessage && twist == Twist.LEASES_PASS) {
      return false;
    }
    if (message instanceof LeaseMessage
        && twist == Twist.LATE_GRANTS
        && world.now() < cutAt + lease / 4) {
      return to == leader && delay(from, to, message);
    }
    return world.now() >= cutAt;
  }

  private boolean keepsOpen(int to, Message message) {
    return message instanceof Message.Accept accept
        ? accept.regency() == regency || to == successor
        : message instanceof Message.Decision && to == successor;
  }

  private boolean isWithLeader(int endpoint) {
    return endpoint == leader || endpoint == companion;
  }

  private boolean delay(int from, int to, Message message) {
    SimNetwork network = cluster.network();
    world.schedule(world.now() + lease / 2, () -> network.transmit(from, to, message));
    return true;
  }
}
