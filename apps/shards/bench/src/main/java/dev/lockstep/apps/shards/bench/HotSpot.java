package dev.lockstep.apps.shards.bench;

import dev.lockstep.apps.shards.Balancer;
import dev.lockstep.apps.shards.Mover;
import dev.lockstep.apps.shards.ShardedStore;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.load.CallWindow;
import dev.lockstep.report.Axis;
import dev.lockstep.report.LinePlot;
import dev.lockstep.report.Spread;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Open-loop writes to one group, of which those to one range grow tenfold and exceed what the group
 * can execute. The store is then balanced, as {@code balance --apply} does.
 */
@NullMarked
public final class HotSpot {
  private static final int COLD_PER_SECOND = 200;
  private static final int HOT_PER_SECOND = 120;
  private static final int GROWTH = 10;
  private static final int KEYS = 10_000;
  private static final int WARM_UP_SECONDS = 3;

  /** Calls beyond this backlog are shed. */
  private static final int MAX_IN_FLIGHT = 400;

  private static final int TICKS_PER_SECOND = 40;
  private static final byte[] VALUE = new byte[100];

  private HotSpot() {}

  /** Returns the plot. */
  public static String run(int phaseSeconds, PrintWriter out, Mover.Listener moves)
      throws IOException, InterruptedException {
    List<LinePlot.Point> offered = new ArrayList<>();
    List<LinePlot.Point> served = new ArrayList<>();
    try (BenchStore store = new BenchStore(SleepingStore::new)) {
      CallWindow window = new CallWindow(MAX_IN_FLIGHT, CommandFailure::new);
      CompletableFuture<?> balanced = CompletableFuture.completedFuture(0);
      long start = System.nanoTime();
      for (int second = 1 - WARM_UP_SECONDS; second <= 3 * phaseSeconds; second++) {
        if (second == 2 * phaseSeconds + 1) {
          balanced =
              CompletableFuture.runAsync(
                  () -> balance(store, out, moves), task -> new Thread(task).start());
        }
        int hot = HOT_PER_SECOND * (second > phaseSeconds ? GROWTH : 1);
        long before = window.completed();
        offerForOneSecond(store.client(), window, hot, start);
        start += TimeUnit.SECONDS.toNanos(1);
        if (second > 0) {
          offered.add(new LinePlot.Point(second, hot + COLD_PER_SECOND, ""));
          String label = second == 2 * phaseSeconds ? "balance --apply" : "";
          served.add(new LinePlot.Point(second, (double) (window.completed() - before), label));
        }
      }
      window.drain();
      try {
        balanced.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }
    List<String> phases = List.of("normal load", "hot range", "after balancing");
    for (int i = 0; i < phases.size(); i++) {
      List<Double> rates =
          served.subList(i * phaseSeconds + phaseSeconds / 2, (i + 1) * phaseSeconds).stream()
              .map(LinePlot.Point::y)
              .toList();
      out.println(
          String.format(
              Locale.ROOT,
              "  %s: %.0f calls/s offered, %.0f served (median of the second half)",
              phases.get(i),
              offered.get(i * phaseSeconds).y(),
              Spread.of(rates).median()));
    }
    LinePlot plot =
        new LinePlot(
            "One range gets 10 times the load (1 ms per command)",
            new Axis("seconds", false),
            new Axis("calls per second", false));
    plot.add("offered", 0, true, offered);
    plot.add("served", 1, false, served);
    return plot.toSvg();
  }

  private static void offerForOneSecond(ShardedStore client, CallWindow window, int hot, long start)
      throws InterruptedException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int total = hot + COLD_PER_SECOND;
    for (int tick = 1; tick <= TICKS_PER_SECOND; tick++) {
      for (int i = 0; i < total / TICKS_PER_SECOND; i++) {
        String prefix = random.nextInt(total) < hot ? "hot/" : "cold/";
        window.offer(() -> client.putAsync(BenchStore.key(prefix, random.nextInt(KEYS)), VALUE));
      }
      TimeUnit.NANOSECONDS.sleep(
          start + TimeUnit.SECONDS.toNanos(tick) / TICKS_PER_SECOND - System.nanoTime());
    }
  }

  private static void balance(BenchStore store, PrintWriter out, Mover.Listener moves) {
    long start = System.nanoTime();
    Balancer.Proposal proposal =
        Balancer.propose(store.admin())
            .orElseThrow(() -> new CommandFailure("No move was proposed"));
    new Mover(store.admin(), moves).apply(proposal);
    out.println(
        String.format(Locale.ROOT, "  balancing took %.1f s", (System.nanoTime() - start) / 1e9));
  }
}
