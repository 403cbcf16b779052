package dev.lockstep.replica.health;

import dev.lockstep.network.NetworkLimits;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;

/**
 * What a replica may come to need, by its limits and budgets, against what there is; so that an
 * operator hears of it at the start, and not in the worst minute.
 */
final class Resources {
  private Resources() {}

  /**
   * Bytes that budgets allow to be held at the same time, without the service: what waits to be
   * sent to clients and peers, requests of peers, pending requests and reads, decisions and replies
   * that are kept.
   */
  static long heapBytes(View view, ReplicaConfig.Budgets budgets) {
    long peers = view.size() - 1L;
    return NetworkLimits.forClients(view.limits()).outboundBytesOfAll()
        + peers * (NetworkLimits.forPeers().outboundBytes() + budgets.peerBytes())
        + 2 * RequestBudgets.of(view.limits(), 0, 0).totalBytes()
        + budgets.logBytes()
        + view.limits().replyCacheBytes();
  }

  /** One for each connection that may be there, and the files. */
  static long descriptors() {
    return NetworkLimits.forClients().connections() + (long) NetworkLimits.OTHER_DESCRIPTORS;
  }

  /** What the log may come to, if all batches are full, before checkpoints cut it. */
  static long logBytes(View view, long checkpointPeriod) {
    return 3
        * Math.min(
            checkpointPeriod * view.limits().batchBytes(), ReplicaConfig.Checkpointing.LOG_BYTES);
  }

  /** In sentences, what is less than it may have to be. */
  static List<String> shortages(
      View view, ReplicaConfig.Budgets budgets, long heap, long descriptors) {
    List<String> found = new ArrayList<>();
    if (heap < heapBytes(view, budgets)) {
      found.add(
          ("the heap is %d MiB, but the budgets allow buffers of %d MiB besides the"
                      + " service's state: give it")
                  .formatted(heap >> 20, heapBytes(view, budgets) >> 20)
              + " more (-Xmx), or lower the budgets in replica.yaml");
    }
    if (descriptors < descriptors()) {
      found.add(
          "%d files and connections may be open, and %d may be needed: raise the limit (ulimit -n)"
              .formatted(descriptors, descriptors()));
    }
    return found;
  }
}
