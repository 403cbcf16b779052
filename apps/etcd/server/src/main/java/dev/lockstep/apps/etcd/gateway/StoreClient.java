package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.api.DiskFullException;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CommandOptions;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdException;
import dev.lockstep.apps.etcd.store.EtcdRule;
import dev.lockstep.capacity.Capacity;
import io.grpc.Context;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends commands to the store. Futures fail with an {@link EtcdException}. A write is sent again
 * only if the store has answered that it did not execute it. Thread-safe.
 */
@NullMarked
public final class StoreClient {
  /** After somebody else's write, reads are ordered for this long: replies would differ anyway. */
  private static final long MOVING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final Logger LOG = LoggerFactory.getLogger(StoreClient.class);
  private static final int MAX_EXPLAINED = 16;
  private static final int MAX_ATTEMPTS = 20;
  private static final int RETRY_MILLIS = 10;

  private static final CommandOptions NO_OPTIONS = CommandOptions.getDefaultInstance();

  /** What the quota counts for the smallest put. */
  private static final int LEAST_PUT_BYTES = 193;

  private final Invoker invoker;
  private final Capacity memory;
  private final Object identity;
  private final Set<String> explained = ConcurrentHashMap.newKeySet();
  private final AtomicLong revision = new AtomicLong();
  private final AtomicInteger writes = new AtomicInteger();
  private volatile long movedAt = System.nanoTime() - MOVING_NANOS;
  private volatile long answeredAt = System.nanoTime();
  private volatile StoreStatus lastStatus = StoreStatus.getDefaultInstance();
  private volatile long refusedBytes;
  private volatile Runnable revisionListener = () -> {};

  /** A client that does not count the size of the requests in flight. */
  public StoreClient(Invoker invoker) {
    this(invoker, new Capacity("requests", Long.MAX_VALUE), invoker);
  }

  StoreClient(Invoker invoker, Capacity memory, Object identity) {
    this.invoker = invoker;
    this.memory = memory;
    this.identity = identity;
  }

  /** Whose share of the gateway's limits it takes. */
  Object identity() {
    return identity;
  }

  /** The newest revision that a quorum has confirmed to this client. */
  long revision() {
    return revision.get();
  }

  void onNewRevision(Runnable listener) {
    revisionListener = listener;
  }

  void confirm(long confirmed) {
    if (revision.get() < confirmed && revision.getAndAccumulate(confirmed, Math::max) < confirmed) {
      revisionListener.run();
    }
  }

  /** Takes the revision back, after a restore or a repeated import. */
  void rewind(long older) {
    revision.set(older);
  }

  /** Whether the group has not answered for 5 s. */
  boolean isSilent() {
    return System.nanoTime() - answeredAt > SILENCE_NANOS;
  }

  /** The status in the latest reply that had one. */
  StoreStatus lastStatus() {
    return lastStatus;
  }

  /** Under the first rules the store does not say so, and only this client's refusals are known. */
  public boolean isFull(StoreStatus status) {
    long quota = status.getQuotaBytes();
    return EtcdRule.hasRetention(status)
        ? status.getFull()
        : quota > 0
            && status.getUsedBytes() + Math.min(refusedBytes + LEAST_PUT_BYTES, quota / 2) > quota;
  }

  /** Orders a command. */
  public CompletableFuture<Reply> write(Command.Builder command) {
    return write(command, NO_OPTIONS);
  }

  CompletableFuture<Reply> write(Command.Builder command, CommandOptions options) {
    writes.incrementAndGet();
    return new Call(command.build(), options, true, true).start();
  }

  /** A linearizable read, without consensus unless the revision is moving. */
  public CompletableFuture<Reply> read(Command.Builder command) {
    return read(command, NO_OPTIONS);
  }

  CompletableFuture<Reply> read(Command.Builder command, CommandOptions options) {
    boolean moving = writes.get() > 0 || System.nanoTime() - movedAt < MOVING_NANOS;
    return new Call(command.build(), options, moving, false).start();
  }

  /** A read whose reply does not depend on the current revision. */
  CompletableFuture<Reply> readFixed(Command.Builder command, CommandOptions options) {
    return new Call(command.build(), options, false, false).start();
  }

  /** Reads the store's status. */
  public CompletableFuture<Reply> status() {
    return read(Command.newBuilder().setTick(Tick.getDefaultInstance()));
  }

  /** Orders one batch. With its first one, a restored store moves its revision. */
  public CompletableFuture<Reply> tick() {
    return write(Command.newBuilder().setTick(Tick.getDefaultInstance()));
  }

  /** Waits for a reply, and throws the cause of a failure itself. */
  public static Reply await(CompletableFuture<Reply> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private final class Call {
    private final byte[] command;
    private final boolean isOrdered;
    private final boolean isWrite;
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    private final Capacity.Claim reserved = memory.claim(identity);

    /** What tidies up after a caller that has gone has no caller. */
    private final Context caller =
        Context.current().isCancelled() ? Context.ROOT : Context.current();

    private int attempts;

    Call(Command command, CommandOptions options, boolean isOrdered, boolean isWrite) {
      this.command =
          options.getSerializedSize() == 0
              ? command.toByteArray()
              : command.toByteString().concat(options.toByteString()).toByteArray();
      this.isOrdered = isOrdered;
      this.isWrite = isWrite;
    }

    CompletableFuture<Reply> start() {
      try {
        // These bytes and the proxy's. The intake has made room for them, and they outlive a
        // caller that leaves.
        reserved.force(2L * command.length);
        send();
      } catch (RuntimeException e) {
        fail(e);
      }
      return result;
    }

    private void send() {
      attempts++;
      (isOrdered ? invoker.invokeOrderedAsync(command) : invoker.invokeUnorderedAsync(command))
          .whenComplete((bytes, failure) -> {
            try {
              if (failure == null) {
                answered(Reply.parseFrom(bytes));
              } else {
                unanswered(Calls.cause(failure));
              }
            } catch (InvalidProtocolBufferException | RuntimeException e) {
              fail(e);
            }
          });
    }

    private void answered(Reply reply) {
      answeredAt = System.nanoTime();
      if (reply.getError() != 0) {
        EtcdError error = EtcdError.of(reply.getError());
        if (error == EtcdError.NO_SPACE) {
          refusedBytes = command.length;
        }
        retryOrFail(error == EtcdError.TOO_MANY_REQUESTS, error);
      } else if (reply.getSerializedSize() == 0) {
        fail(new IllegalStateException("the command failed in the store; see the replicas' logs"));
      } else {
        if (!isWrite && reply.getRevision() > revision()) {
          movedAt = System.nanoTime();
        }
        if (reply.hasStatus()) {
          lastStatus = reply.getStatus();
          if (!isFull(reply.getStatus())) {
            refusedBytes = 0;
          }
        }
        confirm(reply.getRevision());
        release();
        result.complete(reply);
      }
    }

    private void unanswered(Throwable failure) {
      if (failure instanceof ForbiddenException forbidden) {
        denied(forbidden);
        return;
      }
      if (!(failure instanceof InvocationException known)) {
        fail(failure);
        return;
      }
      retryOrFail(
          !isWrite && known.outcome() == InvocationException.Outcome.EXECUTED,
          switch (known.outcome()) {
            case BUSY -> EtcdError.TOO_MANY_REQUESTS;
            case REFUSED ->
                known instanceof DiskFullException ? EtcdError.NO_SPACE : EtcdError.TOO_LARGE;
            default -> EtcdError.TIMED_OUT;
          });
    }

    /** etcd's clients compare the error's text, so the remedy goes to the log. */
    private void denied(ForbiddenException forbidden) {
      answeredAt = System.nanoTime();
      if (explained.size() < MAX_EXPLAINED && explained.add(forbidden.toString())) {
        LOG.warn("Permission denied: {}", forbidden.getMessage());
      }
      fail(new EtcdException(EtcdError.PERMISSION_DENIED, forbidden));
    }

    private void retryOrFail(boolean mayRetry, EtcdError error) {
      if (mayRetry && attempts < MAX_ATTEMPTS && !caller.isCancelled()) {
        CompletableFuture.delayedExecutor(
                (long) attempts * RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
            .execute(this::send);
      } else {
        fail(new EtcdException(error));
      }
    }

    private void fail(Throwable failure) {
      release();
      result.completeExceptionally(failure);
    }

    private void release() {
      reserved.close();
      if (isWrite) {
        writes.decrementAndGet();
      }
    }
  }
}
