package dev.lockstep.simulator.run;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.Figures;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The fault {@code crowd}, and its check V10. Thousands of clients lose their connections during a
 * burst, and return through slow handshakes. A few of them are real clients, which send large
 * values to slowed replicas, or end without closing their sessions. The others only dial.
 */
@NullMarked
final class Crowd {
  /** The real clients. */
  static final int CALLERS = 64;

  /** So many of them are short-lived programs. */
  private static final int SHORT_LIVED = 4;

  private static final long SECOND = 1_000_000;
  private static final long LIFE_MICROS = 4 * SECOND;
  private static final long RECOVERY_MICROS = 30 * SECOND;
  private static final long BURST_MICROS = 3 * SECOND;
  private static final long LOOK_MICROS = 10_000;
  private static final int CALLS_IN_BURST = 8;
  private static final int VALUE_BYTES = 900;
  private static final int FIRST_KEY = 100;

  private final Cluster cluster;
  private final World world;
  private final FaultEvent outage;
  private final SplittableRandom random;
  private final int firstPlace;
  private final List<ClientNode> callers = new ArrayList<>();
  private final List<ClientPort> ports = new ArrayList<>();
  private long nextValue = 1;

  Crowd(Cluster cluster, FaultEvent outage) {
    this.cluster = cluster;
    this.outage = outage;
    world = cluster.world();
    random = RunConfigDraw.stream(world.config().seed(), "crowd");
    firstPlace = world.config().workload().clients();
  }

  void start() {
    for (int i = 0; i < CALLERS; i++) {
      ClientNode caller = new ClientNode(cluster, firstPlace + i, random.split());
      callers.add(caller);
      cluster.setClient(firstPlace + i, caller);
      world.schedule(SECOND / 4, caller::startScripted);
    }
    long recovered = outage.until() + RECOVERY_MICROS;
    for (long at = LIFE_MICROS; at < recovered; at += LIFE_MICROS) {
      world.schedule(at, this::replacePrograms);
    }
    world.schedule(outage.at() - random.nextLong(SECOND / 4), this::burst);
    world.schedule(outage.at(), this::disconnect);
    world.schedule(outage.until() + random.nextLong(RECOVERY_MICROS / 2), this::burst);
    world.schedule(recovered, this::callAll);
  }

  private long call(int caller, int bytes) {
    KvOperation put = KvOperation.put(FIRST_KEY + caller, nextValue++);
    return callers.get(caller).invoke(put.padded(bytes, 0), false);
  }

  private void replacePrograms() {
    for (int i = 0; i < SHORT_LIVED; i++) {
      callers.get(i).vanish();
      call(i, 0);
    }
  }

  private void burst() {
    cluster.correctNodes().forEach(node -> node.machine().setSpeed(5 + random.nextInt(30)));
    for (int i = SHORT_LIVED; i < CALLERS; i++) {
      for (int call = 0; call < CALLS_IN_BURST; call++) {
        call(i, VALUE_BYTES);
      }
    }
    for (long after = 0; after < BURST_MICROS; after += LOOK_MICROS) {
      world.schedule(world.now() + after, this::checkHeld);
    }
    world.schedule(
        world.now() + BURST_MICROS,
        () -> cluster.correctNodes().forEach(node -> node.machine().setSpeed(100)));
  }

  private void checkHeld() {
    long most = RequestBudgets.of(world.config().view().limits(), 0, 0).totalBytes() / VALUE_BYTES;
    for (ReplicaNode node : cluster.correctNodes()) {
      int held = node.replicaOrNull().status().pendingRequests();
      if (held > most) {
        throw new Violation("I13", "replica " + node.id() + " holds " + held + " requests");
      }
    }
  }

  private void disconnect() {
    for (ReplicaNode node : cluster.correctNodes()) {
      ClientPort port = new ClientPort(world, random.split(), 500 + random.nextInt(3_000));
      ports.add(port);
      for (int i = 0; i < CALLERS; i++) {
        int place = firstPlace + i;
        setLinked(place, node, false);
        port.dial(outage.until(), () -> setLinked(place, node, true));
      }
      for (long i = CALLERS; i < outage.amount(); i++) {
        port.dial(outage.until(), () -> {});
      }
    }
  }

  private void setLinked(int place, ReplicaNode node, boolean isLinked) {
    cluster.network().setCut(world.clientEndpoint(place), node.id(), !isLinked);
    node.setGone(World.clientId(place), !isLinked);
  }

  private void callAll() {
    int dialing = ports.stream().mapToInt(ClientPort::dialing).sum();
    require(dialing == 0, dialing + " connections are not back after 30 s");
    long[] calls = IntStream.range(0, CALLERS).mapToLong(caller -> call(caller, 0)).toArray();
    world.schedule(world.now() + SECOND, () -> judge(calls));
  }

  private void judge(long[] calls) {
    for (int i = 0; i < CALLERS; i++) {
      ClientNode caller = callers.get(i);
      require(
          caller.resultOrNull(calls[i]) != null && caller.pendingCalls() == 0,
          "a client is not served after the load: " + caller.describePending());
    }
    Figures figures = world.figures();
    require(figures.count(Event.INSTALLED_REGENCY) == 0, "the crowd has deposed a correct leader");
    require(figures.count(Event.GREYLISTED_CLIENT) == 0, "a correct client was greylisted");
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation("V10", otherwise);
    }
  }
}
