package dev.lockstep.client;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.network.ReplicaLinks;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.View;
import io.netty.util.concurrent.Future;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The direct queries and attestations of a proxy. They bypass the client core: they have no
 * session, and nothing is voted on. On the proxy's loop, unless said otherwise.
 */
@NullMarked
final class DirectCalls {
  private static final int MAX_QUERY_BYTES = 64 << 10;
  private static final int MAX_CALLS = 256;

  /** Queries that one replica is sent at a time. It would answer more than 16 with BUSY. */
  private static final int WINDOW = 8;

  private static final long FIRST_RETRY_MILLIS = 2;
  private static final long LAST_RETRY_MILLIS = 250;
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Decides whom to ask and when the answers are enough. */
  interface Goal<T> {
    boolean isAttestation();

    /** Whether the answer may take seconds. Such queries have room of their own in a replica. */
    default boolean isWatch() {
      return false;
    }

    /** The replicas whose answer is wanted now. */
    List<Integer> wanted(View view);

    /**
     * Returns the result, or null if more answers are needed.
     *
     * @throws InvocationException if there will be none
     */
    @Nullable T onAnswer(View view, int replica, int replicaView, DirectQuery.Answer answer);

    /** Returns the result if it is not worth waiting for more answers, or null. */
    default @Nullable T settle(View view, boolean isTimeUp) {
      return null;
    }
  }

  private final ProxyLoop proxy;
  private final ReplicaLinks links;
  private final ConnectionFaults connectionFaults;
  private final Semaphore room = new Semaphore(MAX_CALLS);
  private final Map<Long, Pending<?>> calls = new LinkedHashMap<>();

  /** For each replica, the ids that it has not answered, and when they were sent. */
  private final Map<Integer, Map<Long, Long>> sent = new HashMap<>();

  private long nextId = new SecureRandom().nextLong();
  private long lookedAt = System.nanoTime() - LOOK_NANOS;
  private boolean closed;

  DirectCalls(ProxyLoop proxy, ReplicaLinks links, ConnectionFaults connectionFaults) {
    this.connectionFaults = connectionFaults;
    this.proxy = proxy;
    this.links = links;
  }

  /** Any thread. */
  boolean isBusy() {
    return room.availablePermits() < MAX_CALLS;
  }

  /** Starts a call. Completing or cancelling the future ends it. Any thread. */
  <T> CompletableFuture<T> start(byte[] query, Goal<T> goal, long timeoutMicros) {
    int limit = Math.min(MAX_QUERY_BYTES, proxy.group().view().limits().requestBytes());
    if (query.length > limit) {
      return CompletableFuture.failedFuture(
          refusal("a query may have at most " + limit + " bytes"));
    } else if (!goal.isWatch() && !room.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new InvocationException(InvocationException.Outcome.BUSY, "too many queries in flight"));
    }
    Pending<T> call = new Pending<>(new Bytes(query.clone()), goal);
    call.result.whenComplete((result, failure) -> release(call));
    if (!proxy.executes(() -> call.begin(timeoutMicros))) {
      call.result.completeExceptionally(closure());
    }
    return call.result;
  }

  private void release(Pending<?> call) {
    proxy.executes(call::end);
    if (!call.goal.isWatch()) {
      room.release();
    }
  }

  static InvocationException refusal(String reason) {
    return new InvocationException(InvocationException.Outcome.REFUSED, reason);
  }

  private static InvocationException closure() {
    return new InvocationException(InvocationException.Outcome.NOT_EXECUTED, "the proxy is closed");
  }

  void onAnswer(int replica, Message.Reply reply) {
    Pending<?> call = calls.get(reply.sequence());
    if (sentTo(replica).remove(reply.sequence()) == null) {
      return;
    }
    if (reply.view() > proxy.group().view().id() && System.nanoTime() - lookedAt > LOOK_NANOS) {
      lookedAt = System.nanoTime();
      proxy.look();
    }
    if (call != null) {
      call.onAnswer(replica, reply);
    }
    sendAll();
  }

  /** What was sent on the previous connection is lost. */
  void onConnected(int replica) {
    sent.remove(replica);
    sendAll();
  }

  void close() {
    closed = true;
    List.copyOf(calls.values()).forEach(call -> call.result.completeExceptionally(closure()));
  }

  private Map<Long, Long> sentTo(int replica) {
    return sent.computeIfAbsent(replica, any -> new HashMap<>());
  }

  private void sendAll() {
    calls.values().forEach(Pending::send);
  }

  private final class Pending<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final Bytes query;
    private final Goal<T> goal;

    /** Replicas that have answered since the last retry. */
    private final Set<Integer> resting = new HashSet<>();

    private long id;
    private long retryMillis = FIRST_RETRY_MILLIS;
    private @Nullable Future<?> timeout;

    Pending(Bytes query, Goal<T> goal) {
      this.query = query;
      this.goal = goal;
    }

    void begin(long timeoutMicros) {
      if (closed) {
        result.completeExceptionally(closure());
        return;
      }
      id = nextId++;
      calls.put(id, this);
      timeout = proxy.loop().schedule(this::onTimeout, timeoutMicros, TimeUnit.MICROSECONDS);
      retry();
    }

    private void onTimeout() {
      settle(true);
      String what =
          goal.isAttestation() ? "too few replicas attested" : "the replica did not answer";
      result.completeExceptionally(
          new InvocationTimeoutException(
              InvocationException.Outcome.NOT_EXECUTED,
              connectionFaults.explain(what + " in time")));
    }

    private void settle(boolean isTimeUp) {
      T done = result.isDone() ? null : goal.settle(proxy.group().view(), isTimeUp);
      if (done != null) {
        result.complete(done);
      }
    }

    private void retry() {
      settle(false);
      if (!result.isDone()) {
        resting.clear();
        long now = System.nanoTime();
        sent.values().forEach(open -> open.values().removeIf(at -> now - at > LOST_NANOS));
        send();
        proxy.loop().schedule(this::retry, retryMillis, TimeUnit.MILLISECONDS);
        retryMillis = Math.min(2 * retryMillis, LAST_RETRY_MILLIS);
      }
    }

    void send() {
      if (result.isDone()) {
        return;
      }
      for (int replica : goal.wanted(proxy.group().view())) {
        Map<Long, Long> open = sentTo(replica);
        if (!resting.contains(replica)
            && (goal.isWatch() || open.keySet().stream().filter(this::takesRoom).count() < WINDOW)
            && open.putIfAbsent(id, System.nanoTime()) == null) {
          links.send(replica, new DirectQuery(goal.isAttestation(), id, query).encode());
          links.flush();
        }
      }
    }

    private boolean takesRoom(long other) {
      Pending<?> call = calls.get(other);
      return call == null || !call.goal.isWatch();
    }

    void onAnswer(int replica, Message.Reply reply) {
      resting.add(replica);
      try {
        T done =
            goal.onAnswer(
                proxy.group().view(), replica, reply.view(), DirectQuery.Answer.of(reply));
        if (done != null) {
          result.complete(done);
        }
      } catch (InvocationException e) {
        result.completeExceptionally(e);
      }
    }

    void end() {
      if (timeout != null) {
        timeout.cancel(false);
        calls.remove(id);
        if (goal.isWatch()) {
          sent.values().forEach(open -> open.remove(id));
        }
      }
    }
  }

  /** The answer of one replica. */
  record OneAnswer(int replica, OwnAccess access) implements Goal<byte[]> {
    @Override
    public boolean isAttestation() {
      return false;
    }

    @Override
    public List<Integer> wanted(View view) {
      return List.of(replica);
    }

    @Override
    public byte @Nullable [] onAnswer(View view, int from, int in, DirectQuery.Answer answer) {
      if (answer.status() == DirectQuery.Status.REFUSED) {
        throw Objects.requireNonNullElseGet(
            access.refusalIn(answer.payload()),
            () -> refusal("replica " + replica + " refuses: " + answer.reason()));
      }
      return answer.status() == DirectQuery.Status.ANSWERED ? answer.payload() : null;
    }
  }
}
