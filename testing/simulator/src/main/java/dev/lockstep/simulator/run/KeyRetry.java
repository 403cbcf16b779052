package dev.lockstep.simulator.run;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.client.KeyedCaller;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The fault {@code key-retry}. One attempt is on time, and another comes after the clocks have
 * leapt: the first one, which was delayed, or its repetition. In some runs the delay lasts until
 * the key has expired, while an earlier call keeps the session alive.
 */
@NullMarked
final class KeyRetry {
  /** One session's timeout is longer, and a key's life is shorter than two. */
  private static final int HELD_SECONDS = 400;

  private static final long SECOND = 1_000_000;

  private final Cluster cluster;
  private final World world;
  private final KeyedCaller caller;
  private final boolean outlivesKey;

  KeyRetry(Cluster cluster, FaultEvent event) {
    this.cluster = cluster;
    world = cluster.world();
    RunConfig config = world.config();
    caller =
        new KeyedCaller(cluster, config.workload().clients() + config.clientAdversaries().size());
    long quarter = (event.until() - event.at()) / 4;
    boolean isDelayed = event.peers() != 0;
    outlivesKey =
        isDelayed
            && config.adversaryNames().isEmpty()
            && GroupRule.KEYED_DEADLINES.holdsIn(config.view());
    world.schedule(
        event.at(), outlivesKey ? caller::attemptBehindAnother : () -> caller.attempt(isDelayed));
    world.schedule(isDelayed ? event.at() + quarter : event.until(), () -> caller.attempt(false));
    TimeFaults.leap(cluster, event, event.at() + 2 * quarter);
    if (!outlivesKey) {
      world.schedule(event.until(), caller::releaseOne);
    }
  }

  /** After the checkers have ended, because they expect no further fault. */
  void finish(ClientNode client) {
    if (!outlivesKey || !caller.hasResult()) {
      return;
    }
    Probe probe = new Probe(cluster, client);
    TimeFaults.setClocks(
        cluster, -1, TimeUnit.DAYS.toMicros(2)); // a quiet group keeps keys for one
    for (int call = 0; call < 2; call++) {
      // Sessions and keys age only while the group decides.
      for (int second = 0; second < HELD_SECONDS; second++) {
        world.runTo(world.now() + SECOND);
        probe.call(KvOperation.add(0, 0));
      }
      caller.releaseOne();
    }
    world.runTo(world.now() + SECOND + 4 * world.config().timing().requestTimeout());
    world.figures().happened("attempt-outlived-key");
    if (probe.call(KvOperation.get(KeyedCaller.REGISTER)) > 1) {
      throw new Violation("I3", "a keyed command has run again after its key had expired");
    }
  }
}
