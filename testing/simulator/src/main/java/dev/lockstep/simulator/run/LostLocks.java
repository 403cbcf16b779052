package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The fault that causes rollbacks. From some instance on, the WRITEs of a regency reach one replica
 * only. It locks and executes those values, and the next leaders never get its STOPDATA, so they
 * propose others. Clients read meanwhile. In half of the strikes the replica misses the SYNC too,
 * and learns of the other values from their decisions. In half, only the first value is lost: all
 * lock the later ones, but get no ACCEPT, so the rollback also undoes values that stay bound. Or
 * all but the one replica lock them, so that they follow a gap which it has just filled.
 */
@NullMarked
final class LostLocks implements SimNetwork.Interceptor {
  private static final int STRIKES = 4;

  /** A strike ends after so many timeouts, or two after the next SYNC. */
  private static final int TIMEOUTS = 14;

  private static final int READS = 8;

  private final Cluster cluster;
  private final World world;
  private final List<ClientNode> clients;
  private final SplittableRandom random;

  /** The replicas that it may hit, as a bit mask. */
  private long targets;

  private int strikes;

  private long newestProposal;
  private int victim;
  private long instance;
  private long regency;
  private boolean missesSync;
  private boolean losesFirstOnly;
  private boolean locksFirstOnly;
  private long until;

  LostLocks(Cluster cluster, List<ClientNode> clients, SplittableRandom random) {
    this.cluster = cluster;
    world = cluster.world();
    this.clients = clients;
    this.random = random;
  }

  /**
   * The fault may strike from now on, until the network heals. A service that pushes never runs
   * ahead.
   */
  void arm(FaultEvent event) {
    targets = world.config().workload().pushes() ? 0 : event.targets();
  }

  @Override
  public SimNetwork.Fate onSend(int from, int to, Message message) {
    if (targets == 0 || from >= world.replicas()) {
      return SimNetwork.Fate.PASS;
    }
    if (message instanceof Message.Propose propose && propose.instance() > newestProposal) {
      newestProposal = propose.instance();
      watch(propose);
    }
    if (message instanceof Message.Sync sync && sync.regency() > regency) {
      until = Math.min(until, world.now() + 2 * world.config().timing().requestTimeout());
    }
    return isStriking() && loses(from, to, message) ? SimNetwork.Fate.DROP : SimNetwork.Fate.PASS;
  }

  private boolean isStriking() {
    return world.now() < until && !world.isHealed();
  }

  private void watch(Message.Propose propose) {
    boolean isDue = !isStriking() || propose.regency() > regency + 1;
    boolean hasCommands =
        !propose.batch().references().isEmpty()
            && propose.batch().references().stream().allMatch(each -> each.session() != 0);
    boolean hasDoneEnough = strikes >= STRIKES && world.figures().count(Event.ROLLED_BACK) > 0;
    if (isDue && hasCommands && !hasDoneEnough && !world.isHealed()) {
      List<Integer> victims = victims(propose.regency());
      if (!victims.isEmpty()) {
        strike(propose, victims.get(random.nextInt(victims.size())));
      }
    }
  }

  /** Targets that run ahead and hear the proposal. The next leader would know its own lock. */
  private List<Integer> victims(long proposedIn) {
    List<Integer> victims = new ArrayList<>();
    for (ReplicaNode node : cluster.correctNodes()) {
      Replica core = node.replicaOrNull();
      if (core != null && (targets >>> node.id() & 1) != 0) {
        View view = core.status().view();
        if (view.byzantine()
            && view.limits().policy().replies() == Policy.Replies.TENTATIVE
            && view.contains(node.id())
            && core.status().regency() == proposedIn
            && view.leader(proposedIn + 1) != node.id()) {
          victims.add(node.id());
        }
      }
    }
    return victims;
  }

  private void strike(Message.Propose propose, int replica) {
    long timeout = world.config().timing().requestTimeout();
    strikes++;
    victim = replica;
    instance = propose.instance();
    regency = propose.regency();
    missesSync = random.nextBoolean();
    losesFirstOnly = random.nextBoolean();
    locksFirstOnly = losesFirstOnly && random.nextBoolean();
    until = world.now() + TIMEOUTS * timeout;
    for (int i = 0; i < READS; i++) {
      ClientNode reader = clients.get(random.nextInt(clients.size()));
      world.schedule(world.now() + random.nextLong(3 * timeout), reader::probe);
    }
    world.figures().happened("lost-lock");
    world.trace("world", "STRIKES lost-lock at replica " + victim);
  }

  private boolean loses(int from, int to, Message message) {
    if (message instanceof Message.Write write) {
      boolean isLater = write.instance() > instance;
      return write.regency() == regency
          && (to == victim
              ? isLater && locksFirstOnly
              : write.instance() == instance || (isLater && !losesFirstOnly));
    }
    if (message instanceof Message.Accept accept) {
      return accept.regency() == regency && accept.instance() > instance;
    }
    return from == victim
        ? message instanceof Message.StopData
        : to == victim && missesSync && message instanceof Message.Sync;
  }
}
