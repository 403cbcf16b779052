package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.benchmarks.ClosedLoop;
import dev.lockstep.benchmarks.Meter;
import dev.lockstep.benchmarks.Usage;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The process that has all clients of a side, and starts its replicas: so nothing that one side has
 * made the compilers believe slows another. Says what it does on its standard output, a JSON object
 * with a prefix for each line; ends when its standard input does.
 */
final class LoadMain {
  /** Before each line that is meant for the comparison; libraries print what they like. */
  static final String PREFIX = "compare: ";

  /** A load that follows another has this long to become what it is. */
  private static final int SETTLE_MILLIS = 1000;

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

  /** A measured load, or why there are no more. */
  record Report(Figure figure, String failure) {}

  /**
   * @param args an {@link Order}
   */
  public static void main(String[] args) throws Exception {
    endWithParent();
    try {
      run(JSON.readValue(args[0], Order.class));
    } catch (Exception e) {
      e.printStackTrace();
      say(new Report(null, e.getMessage() == null ? e.toString() : e.getMessage()));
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
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread thread = new Thread(task, "timer");
              thread.setDaemon(true);
              return thread;
            });
    boolean lockstep = order.side.system().startsWith("lockstep");
    try (Group group =
        lockstep
            ? new LockstepGroup(order.side, widest)
            : new ProcessGroup(order.side, order.folder)) {
      warm(group, order, timer);
      for (Load load : order.loads) {
        say(new Report(measure(group, load, order.seconds, timer), null));
      }
    }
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
   * Loads the group with what has most calls outstanding, then with what has fewest: with full
   * batches, code that runs once for each of them is too rare to be compiled.
   */
  private static void warm(Group group, Order order, ScheduledExecutorService timer)
      throws Exception {
    Comparator<Load> byCalls = Comparator.comparingInt(Load::calls);
    long millis = TimeUnit.SECONDS.toMillis(order.warmupSeconds) / 2;
    warm(group, Collections.max(order.loads, byCalls), millis, timer);
    warm(group, Collections.min(order.loads, byCalls), millis, timer);
  }

  private static void warm(Group group, Load load, long millis, ScheduledExecutorService timer)
      throws Exception {
    try (Group.Clients clients = group.connect(load)) {
      ClosedLoop loop = loop(group, clients, load, timer, new Meter());
      loop.start();
      TimeUnit.MILLISECONDS.sleep(millis);
      loop.stop();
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

  private static Figure measure(Group group, Load load, int seconds, ScheduledExecutorService timer)
      throws Exception {
    try (Group.Clients clients = group.connect(load)) {
      Meter meter = new Meter();
      ClosedLoop loop = loop(group, clients, load, timer, meter);
      loop.start();
      TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
      long failedBefore = failures(meter);
      Group.Use before = group.use();
      long ownBefore = Usage.cpuNanos(ProcessHandle.current());
      meter.take();
      long begin = System.nanoTime();
      TimeUnit.SECONDS.sleep(seconds);
      Histogram latencies = meter.take();
      double passed = (System.nanoTime() - begin) / 1e9;
      long own = Usage.cpuNanos(ProcessHandle.current()) - ownBefore;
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
            unfinished
                + " calls had no result some seconds after the end ("
                + load.describe()
                + ")");
      }
      return figure;
    }
  }

  private static long failures(Meter meter) {
    return meter.failures().values().stream().mapToLong(Long::longValue).sum();
  }
}
