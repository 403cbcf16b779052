package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The fault that leaves a decision of the fast path to the next leaders. From some instance on, and
 * for up to three regencies, WRITEs reach one replica at most, and ACCEPTs none. In each regency
 * the proposals may miss some replicas, and one replica's STOPDATA may be lost. Clients read
 * meanwhile.
 */
@NullMarked
final class LostWrites {
  private static final int STRIKES = 3;
  private static final int MOST_REGENCIES = 3;
  private static final int TIMEOUTS = 24;
  private static final int READS = 4;

  /**
   * What is lost in one regency.
   *
   * @param proposedTo a bit mask
   * @param hearer gets the WRITEs; -1 for nobody
   * @param unheard loses its next STOPDATA; -1 for nobody
   */
  private record Round(long proposedTo, int hearer, int unheard) {}

  private final World world;
  private final List<ClientNode> clients;
  private final SplittableRandom random;
  private final Map<Long, Round> rounds = new HashMap<>();
  private boolean isArmed;
  private int strikes;
  private long newestProposal;
  private long instance;
  private long lastRegency = -1;
  private long until;

  LostWrites(World world, List<ClientNode> clients, SplittableRandom random) {
    this.world = world;
    this.clients = clients;
    this.random = random;
  }

  /** The fault may strike from now on, until the network heals. */
  void arm() {
    isArmed = world.config().view().hasFastPath();
  }

  boolean loses(int from, int to, Message message) {
    if (!isArmed || world.isHealed() || from >= world.replicas()) {
      return false;
    }
    if (message instanceof Message.Propose propose && propose.instance() > newestProposal) {
      newestProposal = propose.instance();
      if (strikes < STRIKES
          && (world.now() >= until || propose.regency() > lastRegency)
          && random.nextInt(4) == 0) {
        strike(propose);
      }
    }
    if (world.now() >= until) {
      return false;
    }
    if (message instanceof Message.StopData data) {
      Round before = rounds.get(data.testimony().core().regency() - 1);
      return before != null && from == before.unheard;
    }
    if (message instanceof Message.InstanceMessage vote && vote.instance() >= instance) {
      Round round = rounds.get(vote.regency());
      return round != null
          && switch (message) {
            case Message.Propose _ -> (round.proposedTo >>> to & 1) == 0;
            case Message.Write _ -> to != round.hearer;
            default -> message instanceof Message.Accept;
          };
    }
    return false;
  }

  private void strike(Message.Propose propose) {
    long timeout = world.config().timing().requestTimeout();
    strikes++;
    instance = propose.instance();
    lastRegency = propose.regency() + random.nextInt(MOST_REGENCIES);
    until = world.now() + TIMEOUTS * timeout;
    rounds.clear();
    for (long regency = propose.regency(); regency <= lastRegency; regency++) {
      boolean missesSome = regency < lastRegency && random.nextInt(4) > 0;
      rounds.put(regency, new Round(missesSome ? aQuarter() : -1, oneOrNone(), oneOrNone()));
    }
    for (int i = 0; i < READS; i++) {
      ClientNode reader = clients.get(random.nextInt(clients.size()));
      world.schedule(world.now() + random.nextLong(3 * timeout), reader::probe);
    }
    world.figures().happened("lost-writes");
    world.trace("world", "STRIKES lost-writes at instance " + instance);
  }

  /** A bit mask in which each replica is with a chance of one in four. */
  private long aQuarter() {
    long half = random.nextLong();
    return half & random.nextLong();
  }

  private int oneOrNone() {
    return random.nextBoolean() ? random.nextInt(world.config().view().size()) : -1;
  }
}
