package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.benchmarks.ClosedLoop;
import dev.lockstep.benchmarks.Meter;
import dev.lockstep.benchmarks.Warmth;
import dev.lockstep.report.ProcessUsage;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The process that has all clients of a side, and starts its replicas: so nothing that one side has
 * made the compilers believe slows another. Says what it does on its standard output, a JSON object
 * with a prefix for each line; ends when its standard input does.
 */
final class LoadMain {
  /** Before each line that is meant for the comparison; libraries print what they like. */
  static final String PREFIX = "compare: ";

  /** A load that follows another takes other paths, which are compiled: for so long at most. */
  static final int SETTLE_SECONDS = 25;

  /**
   * A measurement lasts until each call in flight was made so often, or so many times as long as
   * planned: a shorter one sees only how queues fill.
   */
  static final int TURNS = 4;

  /** One calm second is often only a pause between two compilations. */
  private static final int SETTLE_LOOKS = 2;

  /** A group is young so long after its start. */
  private static final int YOUNG_SECONDS = 10;

  private static final int IDLE_SECONDS = 4;

  private static final ObjectMapper JSON = new ObjectMapper();

  private LoadMain() {}

  /**
   * What is to be done.
   *
   * @param warmupSeconds for which the group is loaded before
   * @param seconds that each load is measured
   * @param folder for what the replicas write
   */
  record Order(Side side, List<Load> loads, int warmupSeconds, int seconds, Path folder) {}

  /** A measured load, a vital with its value, or why there are no more; the others are null. */
  record Report(Figure figure, Vital vital, double value, String failure) {}

  /**
   * @param args an {@link Order}
   */
  public static void main(String[] args) throws Exception {
    endWithParent();
    try {
      run(JSON.readValue(args[0], Order.class));
    } catch (Exception e) {
      e.printStackTrace();
      say(new Report(null, null, 0, e.getMessage() == null ? e.toString() : e.getMessage()));
    }
    System.exit(0);
  }

  private static void endWithParent() {
    Thread watch =
        new Thread(
            () -> {
              try {
                while (System.in.read() >= 0) {
                  // What it says does not matter.
                }
              } catch (java.io.IOException e) {
                System.exit(1);
              }
              System.exit(0);
            },
            "parent");
    watch.setDaemon(true);
    watch.start();
  }

  private static void say(Report report) throws java.io.IOException {
    System.out.println(PREFIX + JSON.writeValueAsString(report));
  }

  private static void run(Order order) throws Exception {
    Load widest = widest(order.loads);
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(task -> {
          Thread thread = new Thread(task, "timer");
          thread.setDaemon(true);
          return thread;
        });
    try (Group group =
        Sides.isLockstep(order.side)
            ? new LockstepGroup(order.side, widest)
            : new ProcessGroup(order.side, order.folder)) {
      if (order.loads.size() == 1 && !hasVitals(order.side)) {
        say(new Report(warmAndMeasure(group, order, timer), null, 0, null));
        return;
      }
      warm(group, order, timer);
      for (Load load : order.loads) {
        try (Group.Clients clients = group.connect(load)) {
          Figure figure =
              measure(
                  group,
                  clients,
                  load,
                  new Warmth(SETTLE_LOOKS),
                  SETTLE_SECONDS,
                  order.seconds,
                  timer);
          say(new Report(figure, null, 0, null));
        }
      }
      if (group instanceof LockstepGroup lockstep && hasVitals(order.side)) {
        say(new Report(null, Vital.IDLE, idle(group) / order.side.replicas(), null));
        say(new Report(null, Vital.FAILOVER, lockstep.failOver(), null));
      }
    }
  }

  /**
   * A side's only load, on the connections that warmed it: when clients connect anew, much is
   * compiled again, for which seven replicas take ten seconds. One call at a time comes first, as
   * the sides with several loads have it too.
   */
  private static Figure warmAndMeasure(Group group, Order order, ScheduledExecutorService timer)
      throws Exception {
    Load load = order.loads.get(0);
    try (Group.Clients clients = group.connect(load)) {
      ClosedLoop one =
          new ClosedLoop(
              clients.callers().subList(0, 1),
              1,
              group.operation(load.bytes()),
              load.bytes(),
              timer,
              new Meter());
      one.start();
      settle(new Warmth(), order.warmupSeconds / 2);
      one.stop();
      return measure(
          group, clients, load, new Warmth(), order.warmupSeconds / 2, order.seconds, timer);
    }
  }

  private static boolean hasVitals(Side side) {
    return side.equals(Sides.lockstep(1, side.synced())) || side.equals(Sides.lockstepLocal());
  }

  /** Processors that all replicas take. */
  private static double idle(Group group) throws Exception {
    TimeUnit.SECONDS.sleep(
        IDLE_SECONDS); // until the compilers are done with what the last load left
    long before = group.use().cpuNanos();
    TimeUnit.SECONDS.sleep(IDLE_SECONDS);
    return (group.use().cpuNanos() - before) / 1e9 / IDLE_SECONDS;
  }

  /** A load that needs at least as much room as each of them. */
  static Load widest(List<Load> loads) {
    return new Load(
        loads.stream().mapToInt(Load::bytes).max().orElseThrow(),
        loads.stream().mapToInt(Load::clients).max().orElseThrow(),
        loads.stream().mapToInt(Load::inFlight).max().orElseThrow(),
        false,
        0);
  }

  /**
   * Loads the group with most clients, then with fewest: with full batches, code that runs once for
   * each of them is too rare to be compiled.
   */
  private static void warm(Group group, Order order, ScheduledExecutorService timer)
      throws Exception {
    Comparator<Load> byClients = Comparator.comparingInt(Load::clients);
    Load many = Collections.max(order.loads, byClients);
    boolean hasFewer = Collections.min(order.loads, byClients).clients() < many.clients();
    int seconds = order.warmupSeconds / (hasFewer ? 2 : 1);
    warm(group, many, seconds, timer, hasVitals(order.side));
    if (hasFewer) {
      warm(group, Load.of(many.bytes(), 1, 1), seconds, timer, false);
    }
  }

  /** Until the compilers have little left to do, or the time is over. */
  private static void warm(
      Group group, Load load, int mostSeconds, ScheduledExecutorService timer, boolean tellsYoung)
      throws Exception {
    List<ProcessHandle> processes = processes();
    try (Group.Clients clients = group.connect(load)) {
      Meter meter = new Meter();
      ClosedLoop loop = loop(group, clients, load, timer, meter);
      loop.start();
      Warmth warmth = new Warmth();
      for (int second = 0; second < mostSeconds && !warmth.look(processes); second++) {
        meter.take();
        long begin = System.nanoTime();
        TimeUnit.SECONDS.sleep(1);
        if (tellsYoung && second == YOUNG_SECONDS) {
          say(
              new Report(
                  null,
                  Vital.YOUNG,
                  meter.take().getTotalCount() * 1e9 / (System.nanoTime() - begin),
                  null));
        }
      }
      loop.stop();
    }
  }

  private static List<ProcessHandle> processes() {
    return Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().children())
        .toList();
  }

  private static void settle(Warmth warmth, int mostSeconds) throws InterruptedException {
    List<ProcessHandle> processes = processes();
    for (int second = 0; second < mostSeconds && !warmth.look(processes); second++) {
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private static ClosedLoop loop(
      Group group, Group.Clients clients, Load load, ScheduledExecutorService timer, Meter meter) {
    return new ClosedLoop(
        clients.callers(),
        load.inFlight(),
        group.operation(load.bytes()),
        load.bytes(),
        timer,
        meter);
  }

  private static Figure measure(
      Group group,
      Group.Clients clients,
      Load load,
      Warmth warmth,
      int settlingSeconds,
      int seconds,
      ScheduledExecutorService timer)
      throws Exception {
    Meter meter = new Meter();
    ClosedLoop loop = loop(group, clients, load, timer, meter);
    loop.start();
    settle(warmth, settlingSeconds);
    long failedBefore = failures(meter);
    Group.Use before = group.use();
    long ownBefore = ProcessUsage.cpuNanos(ProcessHandle.current());
    meter.take();
    long begin = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    Histogram latencies = meter.take().copy();
    for (int i = 1; i < TURNS && latencies.getTotalCount() < (long) TURNS * load.calls(); i++) {
      TimeUnit.SECONDS.sleep(seconds);
      latencies.add(meter.take());
    }
    double passed = (System.nanoTime() - begin) / 1e9;
    long own = ProcessUsage.cpuNanos(ProcessHandle.current()) - ownBefore;
    Group.Use after = group.use();
    long failed = failures(meter) - failedBefore;
    long operations = latencies.getTotalCount();
    Figure figure =
        new Figure(
            operations / passed,
            latencies.getValueAtPercentile(50) / 1e6,
            latencies.getValueAtPercentile(99) / 1e6,
            (after.cpuNanos() - before.cpuNanos() + own) / 1e3 / Math.max(1, operations),
            after.residentBytes() >> 20,
            failed);
    int unfinished = loop.stop();
    if (unfinished > 0) {
      throw new java.io.IOException(
          unfinished + " calls had no result some seconds after the end (" + load.describe() + ")");
    }
    return figure;
  }

  private static long failures(Meter meter) {
    return meter.failures().values().stream().mapToLong(Long::longValue).sum();
  }
}
