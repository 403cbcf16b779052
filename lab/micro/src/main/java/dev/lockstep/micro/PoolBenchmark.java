package dev.lockstep.micro;

import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.replica.requests.Lost;
import dev.lockstep.protocol.replica.requests.PooledRequest;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.state.Answer;
import dev.lockstep.protocol.state.Effects;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.state.Verdict;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * A request's way from its client to its answer, at a replica that follows: pool, table of
 * sessions, replies that are held.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class PoolBenchmark {
  /** Sessions that are opened by one batch: clients connect in waves. */
  private static final int WAVE = 25;

  private static final ServiceResult NOTHING = ServiceResult.of(Bytes.EMPTY);

  private static final Lost NOBODY =
      new Lost() {
        @Override
        public void conflict(PooledRequest request) {
          throw new IllegalStateException("there are no rivals");
        }

        @Override
        public void dropped(PooledRequest request) {
          throw new IllegalStateException("nothing is dropped");
        }
      };

  private final List<Long> ids = new ArrayList<>();
  private Limits limits;
  private Sessions sessions;
  private ReplyCache replies;
  private RequestPool pool;
  private long sequence;

  /** Opens the sessions. */
  @Setup
  public void open() {
    limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    View view = View.genesis(View.Mode.BYZANTINE, 4, Collections.nCopies(4, 1), 1, limits);
    sessions = new Sessions(limits, DeliveryRule.STANDARD);
    replies = new ReplyCache(limits);
    pool =
        new RequestPool(
            new QuorumSystem(view, QuorumRule.STANDARD),
            0,
            new Work(),
            RequestRule.STANDARD, ProgressRule.STANDARD,
            sessions,
            RequestBudgets.of(limits, 1 << 16, 1 << 26));
    for (int i = 0; i < Requests.COUNT; i += WAVE) {
      List<Request> opens = IntStream.range(i, i + WAVE).mapToObj(Requests::open).toList();
      pass(Requests.batch(sessions.lastInstance() + 1, opens), opens);
    }
  }

  /**
   * Received, proposed by the leader, voted for, delivered, answered, forgotten; with its digest.
   */
  @Benchmark
  @OperationsPerInvocation(Requests.COUNT)
  public List<Answer> passThrough() {
    sequence++;
    List<Request> requests = Requests.round(ids, sequence, Bytes.EMPTY);
    return pass(Requests.batch(sessions.lastInstance() + 1, requests), requests);
  }

  private List<Answer> pass(Batch batch, List<Request> requests) {
    for (Request request : requests) {
      pool.offerDirect(request, PooledRequest.ANYBODY, 0);
    }
    pool.pin(batch);
    if (!pool.hasAllBodies(batch)) {
      throw new IllegalStateException("bodies are missing");
    }
    pool.markVoted(batch);
    pool.markInFlight(batch);
    Effects effects = sessions.deliver(batch, pool.bodies(batch));
    List<ServiceResult> results = new ArrayList<>();
    for (Effects.Effect effect : effects.effects()) {
      if (effect.verdict() == Verdict.EXECUTE) {
        results.add(NOTHING);
        pool.executed(effect.reference(), 0, NOBODY);
      } else if (effect.verdict() == Verdict.OPENED) {
        pool.answered(effect.reference(), 0);
        pool.opened(Requests.CLIENT, effect.session(), 0);
        ids.add(effect.session());
      } else {
        throw new IllegalStateException("a request came to " + effect.verdict());
      }
    }
    pool.unpin(batch);
    return replies.executed(0, effects, results);
  }
}
