package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends each command to the group that owns its keys. It follows redirects, waits for slices in
 * transit, and asks the other groups when one is silent. A command is sent again only if it is a
 * read, has an idempotency key, or was certainly not executed. Safe for any number of threads.
 *
 * <p>A call for a key waits for this router's earlier asynchronous ordered calls for the same key.
 * Other concurrent calls may be executed in any order.
 */
@NullMarked
public final class ShardRouter implements AutoCloseable {
  private static final int MAX_ASYNC_CALLS = 4096;
  private static final long MAX_PAUSE_MILLIS = 32;
  private static final Duration FIRST_READ_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The reply for the start of a range.
   *
   * @param range the keys that the command was made for
   */
  public record Part(KeyRange range, Bytes reply) {}

  private final Groups groups;
  private final Routes routes;
  private final StalledSlices stalled;
  private final long timeoutNanos;
  private final Semaphore room = new Semaphore(MAX_ASYNC_CALLS);
  private final Map<KeyRange, CompletableFuture<Part>> lastWrites = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, Futures.THREAD_PREFIX + "-router");
        thread.setDaemon(true);
        return thread;
      });

  /**
   * Takes over the connections.
   *
   * @param timeout how long a call looks for its group. An ordered command that was sent in time
   *     then has the timeout of its proxy
   */
  public ShardRouter(Groups groups, Duration timeout) {
    this.groups = groups;
    routes = new Routes(groups);
    stalled = new StalledSlices(groups);
    timeoutNanos = timeout.toNanos();
  }

  /**
   * Connects to the store that a folder of {@code lockstep shards init} stands for.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ShardRouter open(Path folder, Duration timeout) throws IOException {
    return new ShardRouter(StoreFolder.open(folder).connect(timeout), timeout);
  }

  /** An invoker for commands that touch only this key. It is cheap to make. */
  public Invoker forKey(byte[] key) {
    KeyRange keys = KeyRange.only(key.clone());
    return new RoutedInvoker(
        (command, ordered, blocking) -> invoke(keys, command, ordered, blocking),
        this::keepsIdempotencyKeys);
  }

  boolean keepsIdempotencyKeys() {
    return routes.haveTenures();
  }

  /**
   * Reads the longest start of a range that one group owns. The caller continues with {@code
   * range.after(part.range())}.
   *
   * @param query makes the command for a part, perhaps several times and on any thread
   */
  public CompletableFuture<Part> readFirstPart(KeyRange range, Function<KeyRange, byte[]> query) {
    return readFirstPart(range, query, false);
  }

  CompletableFuture<Part> readFirstPart(
      KeyRange range, Function<KeyRange, byte[]> query, boolean blocking) {
    return submit(new Call(range, query, false, blocking));
  }

  CompletableFuture<byte[]> invoke(
      KeyRange keys, byte[] command, boolean ordered, boolean blocking) {
    return submit(new Call(keys, part -> command, ordered, blocking))
        .thenApply(part -> part.reply().array());
  }

  private CompletableFuture<Part> submit(Call call) {
    if (!call.blocking && !room.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new InvocationException(
              Outcome.BUSY, "too much is in flight; the operation was not sent"));
    }
    CompletableFuture<Part> before =
        call.isPipelinedWrite()
            ? lastWrites.put(call.keys, call.result)
            : lastWrites.get(call.keys);
    if (before == null) {
      call.attempt();
    } else {
      before.whenComplete((part, failure) -> call.release(failure == null));
    }
    return call.result.copy();
  }

  /** Ends the connections. Calls in flight fail, with what is known of them. */
  @Override
  public void close() {
    timer.shutdown(); // paused calls still run once more, and fail
    groups.close();
  }

  /** One thread at a time works on a call. */
  private final class Call {
    private final KeyRange keys;
    private final Function<KeyRange, byte[]> command;
    private final boolean ordered;
    private final boolean blocking;
    private final CompletableFuture<Part> result = new CompletableFuture<>();
    private long startedAt = System.nanoTime();
    private long pauseMillis = 1;
    private Duration readTimeout = FIRST_READ_TIMEOUT;

    // Of a keyed command, which first looks up the tenure of its key.
    private boolean ordersLookup;
    private long endedEpoch;

    Call(KeyRange keys, Function<KeyRange, byte[]> command, boolean ordered, boolean blocking) {
      this.keys = keys;
      this.command = command;
      this.ordered = ordered;
      this.blocking = blocking;
    }

    boolean isPipelinedWrite() {
      return ordered && !blocking;
    }

    /** The write before this call is over. Waiting behind writes that succeed is no timeout. */
    void release(boolean succeeded) {
      startedAt = succeeded ? System.nanoTime() : startedAt;
      attemptAfter(0);
    }

    void attempt() {
      RangeMap map = routes.map();
      String owner = map.ownerOfStart(keys);
      Routes.Link link = routes.link(owner);
      long now = System.nanoTime();
      ShardException problem = link == null ? null : link.problem();
      if (timer.isShutdown()) {
        fail(closed());
      } else if (now - startedAt >= timeoutNanos) {
        fail(problem != null ? problem : timeout(owner, link, now));
      } else if (link == null
          && map.claimOfStart(keys).isLost()
          && now - startedAt > 2 * Routes.SILENCE_NANOS) {
        fail(new ShardException(Groups.lostAdvice(map.claimOfStart(keys).range())));
      } else if (link == null) {
        pause(owner, true);
      } else if (link.isResponsive(now)) {
        send(link, map.firstPart(keys), Duration.ofNanos(startedAt + timeoutNanos - now));
      } else {
        link.probe();
        if (problem != null && now - startedAt > 2 * Routes.SILENCE_NANOS) {
          fail(problem);
        } else {
          pause(owner, problem != null);
        }
      }
    }

    private InvocationException timeout(String owner, Routes.@Nullable Link link, long now) {
      String reason;
      if (link == null) {
        reason =
            owner.isEmpty()
                ? "no group knows the key's owner"
                : "the key belongs to group " + owner + ", which is not in " + StoreFolder.FILE;
      } else if (link.isResponsive(now)) {
        reason =
            "group "
                + owner
                + " does not serve the key yet; if a move was interrupted, run 'lockstep shards resume'";
      } else {
        reason = "group " + owner + " does not answer";
      }
      return new InvocationTimeoutException(Outcome.NOT_EXECUTED, "Not executed: " + reason);
    }

    private void send(Routes.Link link, KeyRange part, Duration left) {
      try {
        byte[] own = command.apply(part);
        boolean isKeyed = ordered && KeyedCommand.isOne(own);
        boolean isRead = !ordered || (isKeyed && !ordersLookup);
        byte[] wrapped = isKeyed ? KeyedAttempt.lookup(part) : Operation.CALL.with(own);
        ServiceProxy proxy = link.group().proxy();
        // A read gives up early, because its group may have been drained and stopped.
        Duration limit = left.compareTo(readTimeout) < 0 ? left.plusMillis(1) : readTimeout;
        (isRead
                ? proxy.withTimeout(limit).invokeUnorderedAsync(wrapped)
                : proxy.invokeOrderedAsync(wrapped))
            .whenComplete((reply, failure) -> {
              if (failure != null) {
                onFailure(link, Futures.unwrap(failure), isRead);
              } else if (isKeyed && (reply.length == 0 || reply[0] == Wire.OK)) {
                onTenure(link, own, reply);
              } else {
                onReply(link, part, reply);
              }
            });
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    private void onTenure(Routes.Link link, byte[] keyed, byte[] reply) {
      link.heard();
      try {
        offer(
            link,
            Wire.results(
                link.group().name(), reply, in -> new KeyedAttempt(groups, keys, keyed, in)));
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    private void offer(Routes.Link link, KeyedAttempt attempt) {
      if (attempt.epoch() <= endedEpoch) {
        fail(misrouted());
      } else if (attempt.needsOtherGroups() && !ordersLookup) {
        ordersLookup = true; // the time of an idle group stands still, so its handovers never age
        attempt();
      } else {
        attempt
            .run()
            .whenComplete((reply, failure) -> {
              if (failure != null) {
                onFailure(link, Futures.unwrap(failure), false);
              } else if (reply.isPresent()) {
                succeed(keys, reply.get());
              } else {
                endedEpoch = attempt.epoch();
                attempt();
              }
            });
      }
    }

    private ShardException misrouted() {
      return new ShardException("the command touches keys other than those it was routed by");
    }

    private void succeed(KeyRange part, byte[] reply) {
      finish();
      result.complete(new Part(part, new Bytes(reply)));
    }

    private void onFailure(Routes.Link link, RuntimeException failure, boolean isRead) {
      if (isRead && failure instanceof InvocationTimeoutException) {
        readTimeout = readTimeout.multipliedBy(2);
        pause(link.group().name(), false);
      } else if (failure instanceof InvocationException e && e.outcome() == Outcome.BUSY) {
        pause(link.group().name(), false);
      } else {
        fail(failure);
      }
    }

    private void onReply(Routes.Link link, KeyRange part, byte[] reply) {
      link.heard();
      if (reply.length == 0 || reply[0] == Wire.OK) { // empty if the service threw
        succeed(part, reply.length == 0 ? reply : Wire.rest(reply));
        return;
      }
      String asked = link.group().name();
      Claim claim;
      try {
        Wire.require(reply[0] == Wire.NOT_HERE, "its status is unknown");
        claim = Wire.decode(Wire.rest(reply), Claim::read);
      } catch (RefusedException e) {
        fail(
            new InvocationException(
                Outcome.MAY_HAVE_EXECUTED,
                "group " + asked + " gave no valid reply: " + e.getMessage()));
        return;
      }
      routes.learn(claim, asked);
      RangeMap map = routes.map();
      if (claim.range().intersection(part) == null) {
        fail(misrouted());
      } else if (map.ownerOfStart(keys).equals(asked) && map.firstPart(keys).equals(part)) {
        // The group's claim is older than the client's, so the slice is still in transit. If the
        // client has no claim at all, it has only guessed the group.
        if (System.nanoTime() - startedAt
            > Math.min(StalledSlices.PATIENCE_NANOS, timeoutNanos / 2)) {
          stalled.deliverTo(link.group());
        }
        pause(asked, map.epochs(part).getMin() == 0);
      } else {
        attempt();
      }
    }

    private void pause(String owner, boolean askOthersNow) {
      if (askOthersNow || System.nanoTime() - startedAt > Routes.SILENCE_NANOS) {
        routes.askOthersAbout(owner);
      }
      long millis = pauseMillis;
      pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
      attemptAfter(millis);
    }

    private void attemptAfter(long millis) {
      try {
        timer.schedule(this::attempt, millis, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        // On another thread, or a long chain of waiting writes would overflow the stack.
        ForkJoinPool.commonPool().execute(() -> fail(closed()));
      }
    }

    private InvocationException closed() {
      return new InvocationException(Outcome.NOT_EXECUTED, "the router is closed");
    }

    private void fail(RuntimeException failure) {
      finish();
      result.completeExceptionally(failure);
    }

    private void finish() {
      if (isPipelinedWrite()) {
        lastWrites.remove(keys, result);
      }
      if (!blocking) {
        room.release();
      }
    }
  }
}
