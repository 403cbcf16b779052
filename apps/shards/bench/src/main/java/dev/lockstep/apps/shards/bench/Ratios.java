package dev.lockstep.apps.shards.bench;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.shards.KeyRange;
import dev.lockstep.apps.shards.Move;
import dev.lockstep.apps.shards.Mover;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.load.CallWindow;
import dev.lockstep.report.Spread;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Experiments that compare two measurements, interleaved in one run after a round of warm-up. */
@NullMarked
public final class Ratios {
  private static final int KEYS = 10_000;
  private static final int IN_FLIGHT = 256;
  private static final int LARGE_IN_FLIGHT = 4;
  private static final int LATENCY_PUTS = 9;
  private static final byte[] SMALL = new byte[100];

  private final int rounds;
  private final Duration length;
  private final PrintWriter out;
  private final Map<String, Double> medians = new LinkedHashMap<>();

  public Ratios(int rounds, Duration length, PrintWriter out) {
    this.rounds = rounds;
    this.length = length;
    this.out = out;
  }

  /** The median ratio of each comparison so far. */
  public Map<String, Double> medians() {
    return Collections.unmodifiableMap(medians);
  }

  /** One measured value against its baseline, round by round. */
  private final class Comparison {
    private final List<Double> values = new ArrayList<>();
    private final List<Double> baselines = new ArrayList<>();
    private final List<Double> ratios = new ArrayList<>();

    void add(int round, double value, double baseline) {
      if (round > 0) {
        values.add(value);
        baselines.add(baseline);
        ratios.add(value / baseline);
      }
    }

    void print(String value, String baseline, String unit) {
      Spread ratio = Spread.of(ratios);
      medians.put(value + " / " + baseline, ratio.median());
      out.println(
          String.format(
              Locale.ROOT,
              "  %s %.0f %s, %s %.0f %s: ratio %.2f (%.2f to %.2f)",
              value,
              Spread.of(values).median(),
              unit,
              baseline,
              Spread.of(baselines).median(),
              unit,
              ratio.median(),
              ratio.least(),
              ratio.most()));
    }
  }

  /** Closed-loop puts, in turn to each prefix. */
  private double putsPerSecond(Invoker invoker, String... prefixes) throws InterruptedException {
    KeyValueStore store = new KeyValueStore(invoker);
    CallWindow window = new CallWindow(IN_FLIGHT, CommandFailure::new);
    long start = System.nanoTime();
    for (int i = 0; System.nanoTime() - start < length.toNanos(); i++) {
      byte[] key = BenchStore.key(prefixes[i % prefixes.length], i % KEYS);
      window.call(() -> store.putAsync(key, SMALL));
    }
    window.drain();
    return window.completed() / secondsSince(start);
  }

  private static double secondsSince(long start) {
    return (System.nanoTime() - start) / 1e9;
  }

  public void scale() throws IOException, InterruptedException {
    Comparison result = new Comparison();
    try (BenchStore store = new BenchStore(SleepingStore::new)) {
      KeyRange half = KeyRange.of(Text.bytes("y"), null);
      for (int round = 0; round <= rounds; round++) {
        double one = putsPerSecond(store.client().invoker(), "x", "y");
        store.mover().move(half, "b");
        result.add(round, putsPerSecond(store.client().invoker(), "x", "y"), one);
        store.mover().move(half, "a");
      }
    }
    result.print("two groups", "one group", "calls/s");
  }

  public void routing() throws IOException, InterruptedException {
    Comparison result = new Comparison();
    try (BenchStore store = new BenchStore(KeyValueService::new)) {
      Invoker plain = store.start("plain", KeyValueService::new).client();
      for (int round = -1; round <= rounds; round++) {
        double baseline = putsPerSecond(plain, "x");
        result.add(round, putsPerSecond(store.client().invoker(), "x"), baseline);
      }
    }
    result.print("routed", "plain kv", "calls/s");
  }

  /** Each round overwrites the data in its present group, and moves it to the other one. */
  public void move(int mebibytes) throws IOException, InterruptedException {
    Comparison speed = new Comparison();
    Comparison pause = new Comparison();
    byte[] value = new byte[KeyValueService.VALUE_BYTES_MAX];
    ThreadLocalRandom.current().nextBytes(value);
    try (BenchStore store = new BenchStore(KeyValueService::new)) {
      for (int round = 0; round <= rounds; round++) {
        CallWindow window = new CallWindow(LARGE_IN_FLIGHT, CommandFailure::new);
        long start = System.nanoTime();
        for (int i = 0; i < (mebibytes << 20) / value.length; i++) {
          byte[] key = BenchStore.key("x", i);
          window.call(() -> store.client().putAsync(key, value));
        }
        window.drain();
        double putRate = mebibytes / secondsSince(start);
        List<Double> putMillis = new ArrayList<>();
        for (int i = 0; i < LATENCY_PUTS; i++) {
          start = System.nanoTime();
          store.client().put(BenchStore.key("x", 0), value);
          putMillis.add(1000 * secondsSince(start));
        }
        Pauses pauses = new Pauses();
        start = System.nanoTime();
        new Mover(store.admin(), pauses).move(KeyRange.ALL, round % 2 == 0 ? "b" : "a");
        speed.add(round, mebibytes / secondsSince(start), putRate);
        pause.add(round, pauses.longestMillis(), Spread.of(putMillis).median());
      }
    }
    speed.print("move", "puts of 512 KiB", "MiB/s");
    pause.print("longest pause", "median put", "ms");
  }

  /** Times each slice from the reply to its SEAL until the reply to its ADOPT. */
  private static final class Pauses implements Mover.Listener {
    private final Map<Move, Long> sealedAt = new HashMap<>();
    private double longest;

    @Override
    public synchronized void onStep(Mover.Step step, Move move, long bytes) {
      Long sealed = step == Mover.Step.ADOPT ? sealedAt.remove(move) : null;
      if (sealed != null) {
        longest = Math.max(longest, 1000 * secondsSince(sealed));
      } else if (step == Mover.Step.SEAL) {
        sealedAt.put(move, System.nanoTime());
      }
    }

    synchronized double longestMillis() {
      return longest;
    }
  }
}
