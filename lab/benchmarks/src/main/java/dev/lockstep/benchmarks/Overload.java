package dev.lockstep.benchmarks;

import dev.lockstep.load.CallWindow;
import dev.lockstep.load.Latencies;
import dev.lockstep.report.Axis;
import dev.lockstep.report.LinePlot;
import dev.lockstep.report.MarkdownTable;
import dev.lockstep.report.ProcessUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Offers multiples of a path's capacity, open loop, and measures what is answered in time. */
@NullMarked
public final class Overload {
  private static final double[] MULTIPLES = {0.5, 1, 2, 5, 10};
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long PATIENCE_NANOS = 5 * SECOND;
  private static final long TICK_NANOS = 1_000_000;
  private static final long SAMPLE_NANOS = SECOND / 4;

  /**
   * One way to a group, with calls of one size.
   *
   * @param call gives true for a success and false for a refusal
   * @param saturating so many calls in flight use the capacity, and none is refused
   * @param callers the most calls in flight. One that is due beyond that is not sent
   * @param front the process that holds the Java client
   */
  public record Target(
      String name,
      Supplier<CompletableFuture<Boolean>> call,
      int saturating,
      int callers,
      ProcessHandle front,
      List<ProcessHandle> replicas) {}

  /** One offered load. The rates are per second, and the bytes are the most that were resident. */
  public record Step(
      double multiple,
      double offered,
      double sent,
      double useful,
      double refused,
      long lateOrFailed,
      double p99Millis,
      long frontBytes,
      long replicaBytes) {}

  /** The steps of one target. */
  public record Curve(String name, List<Step> steps) {
    /** The throughput at the highest load, as a share of the best, in either kind of loop. */
    public double remaining() {
      double capacity = steps.get(0).offered / steps.get(0).multiple;
      return steps.get(steps.size() - 1).useful
          / Math.max(capacity, steps.stream().mapToDouble(Step::useful).max().orElseThrow());
    }
  }

  private Overload() {}

  /** Warms the target up, finds its capacity in a closed loop, and takes each step. */
  public static Curve measure(Target target, int warmUpSeconds, int seconds)
      throws InterruptedException {
    closedLoop(target, warmUpSeconds);
    double capacity = closedLoop(target, seconds);
    List<Step> steps = new ArrayList<>();
    for (double multiple : MULTIPLES) {
      steps.add(openLoop(target, multiple, Math.max(1, capacity) * multiple, seconds));
    }
    return new Curve(target.name, steps);
  }

  private static double closedLoop(Target target, int seconds) throws InterruptedException {
    Tally tally = new Tally(target, target.saturating);
    while (System.nanoTime() - tally.began < seconds * SECOND) {
      tally.window.call(() -> tally.call(System.nanoTime()));
    }
    return tally.drain();
  }

  private static Step openLoop(Target target, double multiple, double rate, int seconds)
      throws InterruptedException {
    Tally tally = new Tally(target, target.callers);
    long frontBytes = 0;
    long replicaBytes = 0;
    long sampled = -SAMPLE_NANOS;
    long due = 0;
    for (long at = 0; at < seconds * SECOND; at = System.nanoTime() - tally.began) {
      // Calls that this thread is too slow for are not sent, so that the step ends on time.
      due = Math.max(due, (long) ((at - SAMPLE_NANOS) * rate / SECOND));
      for (; due < at * rate / SECOND; due++) {
        long scheduled = tally.began + (long) (due * (SECOND / rate));
        tally.window.offer(() -> tally.call(scheduled));
      }
      if (at - sampled >= SAMPLE_NANOS) {
        sampled = at;
        frontBytes = Math.max(frontBytes, ProcessUsage.residentBytes(target.front));
        for (ProcessHandle replica : target.replicas) {
          replicaBytes = Math.max(replicaBytes, ProcessUsage.residentBytes(replica));
        }
      }
      LockSupport.parkNanos(TICK_NANOS);
    }
    double useful = tally.drain();
    long sent = tally.window.completed();
    return new Step(
        multiple,
        rate,
        (double) sent / seconds,
        useful,
        tally.refused.doubleValue() / seconds,
        sent - tally.useful.sum() - tally.refused.sum(),
        Latencies.millis(tally.latencies.take(), 99),
        frontBytes,
        replicaBytes);
  }

  private static final class Tally {
    final Target target;
    final CallWindow window;
    final long began = System.nanoTime();
    final LongAdder useful = new LongAdder();
    final LongAdder refused = new LongAdder();
    final Latencies latencies = new Latencies();

    Tally(Target target, int callers) {
      this.target = target;
      window = new CallWindow(callers, IllegalStateException::new);
    }

    CompletableFuture<Void> call(long scheduled) {
      return target
          .call
          .get()
          .thenAccept(isDone -> count(isDone, System.nanoTime() - scheduled))
          .exceptionally(failure -> null);
    }

    private void count(boolean isDone, long nanos) {
      if (isDone) {
        latencies.record(nanos);
        useful.add(nanos <= PATIENCE_NANOS ? 1 : 0);
      } else {
        refused.increment();
      }
    }

    /** Useful calls per second. The time for the backlog counts too. */
    double drain() throws InterruptedException {
      window.drain();
      return useful.doubleValue() * SECOND / (System.nanoTime() - began);
    }
  }

  /** A summary and all steps, in Markdown. */
  public static String tables(List<Curve> curves) {
    MarkdownTable summary =
        new MarkdownTable(
            "path and call",
            "capacity, 1/s",
            "of the best, at 10 times",
            "front at 1 and 10 times, MiB",
            "replica at 1 and 10 times, MiB");
    MarkdownTable steps =
        new MarkdownTable(
            "path and call",
            "offered/s",
            "sent/s",
            "useful/s",
            "refused/s",
            "late or failed",
            "p99, ms",
            "front, MiB",
            "replica, MiB");
    for (Curve curve : curves) {
      Step once = curve.steps.get(1);
      Step last = curve.steps.get(curve.steps.size() - 1);
      summary.row(
          curve.name,
          whole(once.offered),
          whole(100 * curve.remaining()) + "%",
          (once.frontBytes >> 20) + ", " + (last.frontBytes >> 20),
          (once.replicaBytes >> 20) + ", " + (last.replicaBytes >> 20));
      for (Step step : curve.steps) {
        steps.row(
            curve.name,
            whole(step.offered),
            whole(step.sent),
            whole(step.useful),
            whole(step.refused),
            step.lateOrFailed,
            whole(step.p99Millis),
            step.frontBytes >> 20,
            step.replicaBytes >> 20);
      }
    }
    return summary + "\n" + steps;
  }

  private static String whole(double value) {
    return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%,.0f", value);
  }

  /** The curves as SVG. Two that follow each other share a colour. */
  public static String plot(List<Curve> curves) {
    LinePlot plot =
        new LinePlot(
            "Useful throughput under overload",
            new Axis("offered load, % of the capacity", true),
            new Axis("answered within 5 s, % of the capacity", false));
    for (int i = 0; i < curves.size(); i++) {
      plot.add(
          curves.get(i).name,
          i / 2,
          i % 2 == 1,
          curves.get(i).steps.stream()
              .map(step ->
                  new LinePlot.Point(
                      100 * step.multiple, 100 * step.multiple * step.useful / step.offered, ""))
              .toList());
    }
    return plot.toSvg();
  }
}
