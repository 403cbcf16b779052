package dev.lockstep.client;

import dev.lockstep.api.InvocationException;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.ledger.Tuning;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the round trips that a group's members have measured, and lets its weights and leader
 * follow them. It needs no manager's key. For one thread.
 */
@NullMarked
public final class GroupTuner {
  private static final long POLL_MILLIS = 50;

  /** How long the last f members get, and how often all are asked. */
  private static final long ROUND_NANOS = 1_000_000_000;

  /**
   * What the members' reports say.
   *
   * @param leader the current one
   * @param meanMicros the forecast latency of a write as things are, for one client at each member
   * @param silent members that f+1 others cannot reach or have recently deposed
   * @param weights the best permutation of the view's weights, by member
   * @param leaderOrder the best one
   * @param bestMicros the forecast with those two
   */
  public record Advice(
      int leader,
      long meanMicros,
      List<Integer> silent,
      Map<Integer, Integer> weights,
      List<Integer> leaderOrder,
      long bestMicros) {}

  private final ServiceProxy proxy;
  private final KnownGroup group;

  /** Works through a proxy of the caller's. */
  public GroupTuner(ServiceProxy proxy) {
    this.proxy = proxy;
    group = proxy.loop().group();
  }

  /**
   * Measures, and changes nothing.
   *
   * @throws TimeoutException if too few members report
   */
  public Advice advise(int seconds) throws InterruptedException, TimeoutException {
    Measured measured = measure(seconds);
    Tuning tuning = new Tuning(measured.view(), measured.reports(), TuningRule.STANDARD);
    TuningRequest best = tuning.best();
    Map<Integer, Integer> weights = new TreeMap<>();
    measured
        .view()
        .members()
        .forEach(member -> weights.put(member.replica(), best.weights().get(weights.size())));
    return new Advice(
        tuning.leader(),
        tuning.meanMicros(tuning.leader()),
        tuning.silent(),
        weights,
        tuning.leaderOrder(best),
        tuning.meanMicros(best));
  }

  /**
   * Measures, and changes the group if its policy and budget allow it and the gain is large enough.
   *
   * @return the id of the new view, if there is one
   * @throws TimeoutException if too few members report
   * @throws IllegalStateException with the group's sentence if it refuses
   */
  public OptionalInt tune(int seconds) throws InterruptedException, TimeoutException {
    Measured measured = measure(seconds);
    TuningRequest request = Tuning.proposalOrNull(measured.view(), measured.reports(), now());
    if (request == null) {
      return OptionalInt.empty();
    }
    ViewChange.Result result;
    try {
      result =
          ViewChange.Result.decodeOrNull(
              new Bytes(proxy.reconfigure(request.encode().array()).join()));
    } catch (CompletionException e) {
      throw e.getCause() instanceof InvocationException failed ? failed : e;
    }
    if (result == null || !result.isDone()) {
      throw new IllegalStateException(result == null ? "no answer" : result.refusal());
    }
    return OptionalInt.of(result.view());
  }

  private record Measured(View view, List<LatencyReport> reports) {}

  private Measured measure(int seconds) throws InterruptedException, TimeoutException {
    group.reports().clear();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    do {
      proxy.loop().askForReports();
      long roundEnd = System.nanoTime() + ROUND_NANOS;
      Measured measured;
      do {
        Thread.sleep(POLL_MILLIS);
        View view = group.view();
        measured = new Measured(view, Tuning.usable(view, group.reports().values(), now()));
      } while (measured.reports().size() < measured.view().size()
          && System.nanoTime() - roundEnd < 0);
      if (Tuning.areEnough(measured.view(), measured.reports())) {
        return measured;
      }
    } while (System.nanoTime() - end < 0);
    throw new TimeoutException(
        "too few replicas report their round trips within "
            + seconds
            + " s; all but f must be up and upgraded, and this machine's clock must be right");
  }

  private static long now() {
    return System.currentTimeMillis() * 1_000;
  }
}
