package dev.lockstep.simulator.lab;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.Geography;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigBuilder;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real replica and client code with their default timing, without faults, and measures it.
 * There is one client at each of the geography's client sites. Links carry 1 Gbit/s.
 */
@NullMarked
public final class Lab {
  private static final long SECOND = 1_000_000;

  /** Replicas and clients learn their distances in this time. */
  private static final int WARM_UP_SECONDS = 5;

  /** The pause between two lone calls, in which the slowest replica finishes the first. */
  private static final long REST_MICROS = 600_000;

  /** No call takes longer than this, because it times out. */
  private static final long DRAIN_MICROS = 60 * SECOND;

  private static final int SIGNATURE_MICROS = 50;
  private static final int CALLS_PER_SESSION_AND_SECOND = 16;

  private final Load load;
  private final Cluster cluster;
  private final World world;
  private final SplittableRandom random;
  private final List<LabClient> clients = new ArrayList<>();
  private final long[] sentBytes;
  private final Map<Event, Long> events = new EnumMap<>(Event.class);

  /** A broadcast is encoded once. */
  private @Nullable Message lastSent;

  private int lastSentBytes;

  private Lab(View view, Geography geography, Load load, int fsyncMicros, long seed) {
    this.load = load;
    int places = geography.clientSites().size();
    RunConfig config =
        new RunConfigBuilder()
            .seed(seed)
            .view(view.limits().policy().tuning() ? view.managedBy(SimCrypto.MANAGERS) : view)
            .durable(fsyncMicros > 0)
            .timing(ReplicaConfig.Timing.defaults())
            .network(
                new RunConfig.Network(
                    RunConfig.Distance.WORLD,
                    false,
                    Math.max(1, fsyncMicros),
                    SIGNATURE_MICROS,
                    2,
                    0,
                    0,
                    20,
                    false,
                    geography))
            .workload(
                new RunConfig.Workload(
                    places, 0, 0, 0, 1, 1, 1, 0, 0, 0, 0, false, false, false, false))
            .healAt(Long.MAX_VALUE / 2)
            .build();
    sentBytes = new long[view.size()];
    random = RunConfigDraw.stream(seed, "lab");
    cluster = new Cluster(config, Variant.standard(), List.of(this::saw), null);
    world = cluster.world();
    world.figures().onCount((replica, event) -> events.merge(event, 1L, Long::sum));
    for (int place = 0; place < places; place++) {
      clients.add(
          new LabClient(
              cluster, place, 1 + load.perSecond() / places / CALLS_PER_SESSION_AND_SECOND));
      cluster.setClient(place, clients.get(place));
    }
  }

  /**
   * Runs one experiment. The same arguments give the same result.
   *
   * @param view a first view, of replicas 0 to n-1
   * @param fsyncMicros the mean time of an fsync; 0 if votes do not wait for one
   * @throws IllegalStateException if the group does not serve at all
   */
  public static LabResult run(
      View view, Geography geography, Load load, int fsyncMicros, long seed) {
    return run(view, geography, load, fsyncMicros, Slowdown.NONE, seed);
  }

  /** The same while a site slows down. If the view allows tuning, the first client tunes it. */
  public static LabResult run(
      View view, Geography geography, Load load, int fsyncMicros, Slowdown slowdown, long seed) {
    return new Lab(view, geography, load, fsyncMicros, seed).run(slowdown);
  }

  private LabResult run(Slowdown slowdown) {
    cluster.start();
    runFor(SECOND);
    clients.forEach(LabClient::open);
    drain();
    if (!clients.stream().allMatch(LabClient::isIdle)) {
      throw new IllegalStateException("the group opened no session within a minute");
    }
    work(WARM_UP_SECONDS);
    clients.forEach(LabClient::reset);
    events.clear();
    Arrays.fill(sentBytes, 0);
    long[] workedBefore =
        IntStream.range(0, sentBytes.length).mapToLong(world.figures()::workedNanos).toArray();
    long start = world.now();
    world.schedule(
        start + load.seconds() * SECOND / 3,
        () -> cluster.network().slowDown(slowdown.site(), slowdown.roundTripMicros() / 2));
    if (world.config().view().limits().policy().tuning()) {
      clients.get(0).tune();
    }
    int calls = Math.max(1, work(load.seconds()));
    return new LabResult(
        clients.stream().map(client -> Latencies.of(client.writeMicros)).toList(),
        clients.stream().map(client -> Latencies.of(client.readMicros)).toList(),
        IntStream.range(0, sentBytes.length)
            .mapToObj(id ->
                new LabResult.Cost(
                    (double) sentBytes[id] / calls,
                    (world.figures().workedNanos(id) - workedBefore[id]) / 1e3 / calls))
            .toList(),
        clients.stream().mapToInt(client -> client.failed).sum(),
        clients.stream().mapToInt(client -> client.orderedReads.size()).sum(),
        timeline(start),
        clients.get(0).view(),
        events);
  }

  private List<Latencies> timeline(long start) {
    Map<Long, List<Long>> periods = new HashMap<>();
    for (LabClient client : clients) {
      for (int call = 0; call < client.writtenAt.size(); call++) {
        long period = (client.writtenAt.get(call) - start) / (LabResult.PERIOD_SECONDS * SECOND);
        periods.computeIfAbsent(period, any -> new ArrayList<>()).add(client.writeMicros.get(call));
      }
    }
    return LongStream.range(0, load.seconds() / LabResult.PERIOD_SECONDS)
        .mapToObj(period -> Latencies.of(periods.getOrDefault(period, List.of())))
        .toList();
  }

  /** Makes calls for so long, waits for their results, and returns how many they were. */
  private int work(int seconds) {
    long end = world.now() + seconds * SECOND;
    int calls = 0;
    while (world.now() < end) {
      if (load.perSecond() > 0) {
        runFor((long) (-Math.log(1 - random.nextDouble()) * SECOND / load.perSecond()));
        clients.get(random.nextInt(clients.size())).call(operation());
        calls++;
        continue;
      }
      for (LabClient client : clients) {
        runFor(REST_MICROS);
        client.call(operation());
        calls++;
        drain();
      }
    }
    drain();
    return calls;
  }

  private KvOperation operation() {
    KvOperation plain =
        random.nextInt(100) < load.readPercent() ? KvOperation.get(1) : KvOperation.put(2, 1);
    return plain.padded(load.requestBytes(), load.replyBytes());
  }

  private void runFor(long micros) {
    long until = world.now() + micros;
    world.runTo(until);
  }

  private void drain() {
    long until = world.now() + DRAIN_MICROS;
    while (world.now() < until && !clients.stream().allMatch(LabClient::isIdle)) {
      runFor(1_000);
    }
  }

  private void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Sent sent) {
      sentBytes[sent.from()] += bytes(sent.message());
    } else if (sighting instanceof Sighting.Replied replied) {
      sentBytes[replied.replica()] += bytes(replied.message());
    }
  }

  @SuppressWarnings(
      "ReferenceEquality") // equal messages would cost as much to compare as to encode
  private int bytes(Message message) {
    if (message != lastSent) {
      lastSent = message;
      lastSentBytes = Codec.encode(message).length;
    }
    return lastSentBytes;
  }
}
