package dev.lockstep.simulator.run;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.World;
import org.jspecify.annotations.NullMarked;

/** Calls a group whose faults are over, and waits for each result. */
@NullMarked
final class Probe {
  private final Cluster cluster;
  private final ClientNode client;

  Probe(Cluster cluster, ClientNode client) {
    this.cluster = cluster;
    this.client = client;
    client.leaveToScript();
  }

  /** Repeats the operation while its outcome is unknown, as after a session has expired. */
  long call(KvOperation operation) {
    World world = cluster.world();
    long deadline = world.now() + world.config().livenessBound();
    while (true) {
      long call = client.invoke(operation, false);
      if (!world.runUntil(() -> !client.isPending(call), deadline)) {
        throw new Violation(
            "STALL", "'" + operation + "' does not complete\n" + Aftermath.describe(cluster));
      }
      Bytes result = client.resultOrNull(call);
      if (result != null) {
        return KvOperation.resultOf(result);
      }
      world.runTo(world.now() + world.config().timing().requestTimeout());
    }
  }
}
