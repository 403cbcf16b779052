package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The fault that causes rollbacks. From some instance on, the WRITEs of a regency reach one replica
 * only. It locks and executes those values, and the next leaders never get its STOPDATA, so they
 * propose others. Clients read meanwhile. In half of the strikes the replica misses the SYNC too,
 * and learns of the other values from their decisions.
 */
@NullMarked
final class LostLocks implements SimNetwork.Interceptor {
  private static final int STRIKES = 4;
  private static final int TIMEOUTS = 6;
  private static final int READS = 4;

  private final World world;
  private final List<ClientNode> clients;
  private final SplittableRandom random;

  /** The replicas that it may hit, as a bit mask. */
  private long targets;

  private int strikes;

  /** The last target that was seen to execute tentatively, or -1. */
  private int candidate = -1;

  private long newestProposal;
  private int victim;
  private long instance;
  private long regency;
  private boolean missesSync;
  private long until;

  LostLocks(World world, List<ClientNode> clients, SplittableRandom random) {
    this.world = world;
    this.clients = clients;
    this.random = random;
  }

  /** The fault may strike from now on, until the network heals. */
  void arm(FaultEvent event) {
    targets = event.targets();
  }

  @Override
  public SimNetwork.Fate onSend(int from, int to, Message message) {
    if (targets == 0 || from >= world.replicas()) {
      return SimNetwork.Fate.PASS;
    }
    if (message instanceof TentativeReply && (targets >>> from & 1) != 0) {
      candidate = from;
    } else if (message instanceof Message.Propose propose && propose.instance() > newestProposal) {
      newestProposal = propose.instance();
      watch(propose);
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
    if (isDue && hasCommands && candidate >= 0 && strikes < STRIKES && !world.isHealed()) {
      strike(propose);
    }
  }

  private void strike(Message.Propose propose) {
    long timeout = world.config().timing().requestTimeout();
    strikes++;
    victim = candidate;
    candidate = -1;
    instance = propose.instance();
    regency = propose.regency();
    missesSync = random.nextBoolean();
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
      return to != victim && write.regency() == regency && write.instance() >= instance;
    }
    return from == victim
        ? message instanceof Message.StopData
        : to == victim && missesSync && message instanceof Message.Sync;
  }
}
