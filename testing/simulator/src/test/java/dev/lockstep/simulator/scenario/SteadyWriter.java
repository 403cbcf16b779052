package dev.lockstep.simulator.scenario;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;

/** A group with the shipped timing, and a client that writes up to 20 times a second. */
final class SteadyWriter {
  private static final long STEP_MILLIS = 50;

  final SimCluster cluster;
  final ScriptedClient client;
  private Call open;
  private long value;

  SteadyWriter(SimClusterBuilder group) {
    cluster = group.window(8).timing(Timing.defaults()).start();
    client = Scenario.client(cluster, "alice");
    write(500);
  }

  /** Returns how many writes were acknowledged. */
  int write(long millis) {
    int done = 0;
    for (long left = millis; left > 0; left -= STEP_MILLIS) {
      if (open == null || open.isDone()) {
        value++;
        open = client.submit(KvOperation.put(1 + value % 50, value));
      }
      cluster.runFor(1000 * STEP_MILLIS);
      done += open.hasResult() ? 1 : 0;
    }
    return done;
  }

  /** The first of two may have been decided before the outage. Gives up after a minute. */
  long millisToTwoWrites() {
    long millis = 0;
    for (int done = 0; done < 2 && millis < 60_000; millis += STEP_MILLIS) {
      done += write(STEP_MILLIS);
    }
    return millis;
  }

  void lease(long micros) {
    cluster.change(ViewChange::withUpgradedRules);
    cluster.change(change -> LeasePolicy.with(change, micros));
    write(1_000);
  }
}
