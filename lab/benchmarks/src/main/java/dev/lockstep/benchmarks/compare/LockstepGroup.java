package dev.lockstep.benchmarks.compare;

import dev.lockstep.benchmarks.BenchOptions;
import dev.lockstep.benchmarks.Caller;
import dev.lockstep.benchmarks.ReplicaProcesses;
import dev.lockstep.config.Durability;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.echo.EchoService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Lockstep's replicas, each in a process of its own, with TLS. */
final class LockstepGroup implements Group {
  /** What {@link Side#contestant} is for it. */
  enum Mode {
    BYZANTINE,
    LOCAL,
    SIGNED,
    CRASH
  }

  /** The request timeout of {@link Mode#LOCAL}. */
  static final long LOCAL_TIMEOUT_MILLIS = 75;

  private final BenchOptions.Group group;
  private final ReplicaProcesses cluster;

  /**
   * @param widest that it is to serve
   */
  LockstepGroup(Side side, Load widest) throws IOException {
    Mode mode = Mode.valueOf(side.contestant());
    group =
        new BenchOptions.Group(
            side.replicas(),
            side.faults(),
            mode == Mode.CRASH ? View.Mode.CRASH : View.Mode.BYZANTINE,
            mode == Mode.SIGNED,
            true,
            side.synced() ? Durability.DURABLE : Durability.MEMORY,
            false);
    Limits limits = new BenchOptions(group, load(widest), 0, 1).limits();
    if (mode == Mode.LOCAL) {
      limits =
          limits.with(limits.batchBytes(), limits.clockBoundMicros(), 1000 * LOCAL_TIMEOUT_MILLIS);
    }
    cluster = new ReplicaProcesses(group, limits, EchoService.class);
  }

  private static BenchOptions.Load load(Load load) {
    return new BenchOptions.Load(
        load.bytes(),
        load.bytes(),
        load.clients(),
        load.own() ? BenchOptions.Connections.OWN : BenchOptions.Connections.SHARED,
        load.inFlight(),
        0,
        false);
  }

  @Override
  public Clients connect(Load load) throws IOException {
    var clients = new dev.lockstep.benchmarks.Clients(cluster, load(load), load.calls());
    clients.connect(invoker -> invoker.invokeOrderedAsync(operation(0)));
    List<Caller> writers = clients.callers(false);
    List<Caller> readers = clients.callers(true);
    List<Caller> callers = new ArrayList<>();
    for (int i = 0; i < writers.size(); i++) {
      callers.add(
          load.reads() == 0 ? writers.get(i) : mixed(writers.get(i), readers.get(i), load.reads()));
    }
    return new Clients() {
      @Override
      public List<Caller> callers() {
        return callers;
      }

      @Override
      public void close() {
        clients.close();
      }
    };
  }

  /** A client whose calls are reads as often as the percentage says, evenly spread. */
  private static Caller mixed(Caller writer, Caller reader, int percentage) {
    return new Caller() {
      private int sum;

      @Override
      public synchronized java.util.concurrent.CompletableFuture<byte[]> call(byte[] operation) {
        sum += percentage;
        if (sum >= 100) {
          sum -= 100;
          return reader.call(operation);
        }
        return writer.call(operation);
      }
    };
  }

  /**
   * Kills the leader, and returns the milliseconds from then to the answer to a new call. That is
   * made at once: the kernel takes tens of milliseconds to clear a process away, but no client
   * would wait for it.
   */
  double failOver() throws Exception {
    ProcessHandle leader = cluster.leader();
    try (Clients clients = connect(Load.of(0, 1, 1))) {
      long begin = System.nanoTime();
      leader.destroyForcibly();
      clients.callers().get(0).call(operation(0)).get();
      double millis = (System.nanoTime() - begin) / 1e6;
      leader.onExit().get();
      cluster.leader(); // throws if the old one still got to order the call
      return millis;
    }
  }

  @Override
  public byte[] operation(int bytes) {
    return EchoService.request(bytes, bytes);
  }

  @Override
  public Use use() {
    // A sample of the cluster has replicas write out all their counters, which would count as load.
    return Use.of(ProcessHandle.current().children().toList());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
