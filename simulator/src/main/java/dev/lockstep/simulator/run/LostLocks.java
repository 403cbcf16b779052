package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The fault that causes rollbacks. From some instance on, the WRITEs of a regency reach one replica
 * only. It locks and executes those values, and the next leaders never get its STOPDATA, so they
 * propose others.
 */
@NullMarked
final class LostLocks implements SimNetwork.Interceptor {
  private static final int STRIKES = 3;
  private static final int STRIKE_PERCENT = 50;
  private static final int TIMEOUTS = 6;

  private final World world;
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
  private long until;

  LostLocks(World world, SplittableRandom random) {
    this.world = world;
    this.random = random;
  }

  /** The fault may strike from now on, until the network heals. */
  void arm(FaultEvent event) {
    targets = event.targets();
  }

  @Override
  public SimNetwork.Fate onSend(int from, int to, Message message) {
    if (targets == 0 || world.isHealed() || from >= world.replicas()) {
      return SimNetwork.Fate.PASS;
    }
    if (message instanceof TentativeReply && (targets >>> from & 1) != 0) {
      candidate = from;
    } else if (message instanceof Message.Propose propose && propose.instance() > newestProposal) {
      newestProposal = propose.instance();
      watch(propose);
    }
    return world.now() < until && loses(from, to, message)
        ? SimNetwork.Fate.DROP
        : SimNetwork.Fate.PASS;
  }

  private void watch(Message.Propose propose) {
    boolean isDue = world.now() >= until || propose.regency() > regency;
    if (isDue && candidate >= 0 && strikes < STRIKES && random.nextInt(100) < STRIKE_PERCENT) {
      strikes++;
      victim = candidate;
      candidate = -1;
      instance = propose.instance();
      regency = propose.regency();
      until = world.now() + TIMEOUTS * world.config().timing().requestTimeout();
      world.figures().happened("lost-lock");
      world.trace("world", "STRIKES lost-lock at replica " + victim);
    }
  }

  private boolean loses(int from, int to, Message message) {
    if (message instanceof Message.Write write) {
      return to != victim && write.regency() == regency && write.instance() >= instance;
    }
    return from == victim && message instanceof Message.StopData;
  }
}
