package dev.lockstep.benchmarks.floor;

import dev.lockstep.benchmarks.compare.Contestant;
import java.io.IOException;

/** The bare pattern as a side of the comparison. */
public final class Floor implements Contestant {
  private Loop clients;

  /** Made by the processes of the comparison. */
  public Floor() {}

  @Override
  public void startReplica(Layout layout, int id) throws IOException {
    new FloorReplica(id, layout.ports(), layout.faults());
  }

  @Override
  public synchronized Connection connect(Layout layout, int number, int mostCalls)
      throws IOException {
    if (clients == null) {
      clients = new Loop("clients", new Link.Replies());
      clients.start();
    }
    return new Link(clients, number, layout.ports(), layout.faults() + 1, mostCalls);
  }
}
