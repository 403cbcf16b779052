package dev.lockstep.sql.client;

import dev.lockstep.api.DiskFullException;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.client.Caller;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Asks the group as a whole. What it answers is what enough replicas say. */
final class Group {
  private static final long DEFERRED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long DEFERRED_PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long PROXY_NANOS =
      TimeUnit.MICROSECONDS.toNanos(ClientSettings.defaults().timing().callTimeoutMicros());

  private final ServiceProxy proxy;
  private final int commandBytesMax;
  private final Runnable onDissent;

  /**
   * @param commandBytesMax longest command that can be ordered
   * @param onDissent called when a replica says something else than the others
   */
  Group(ServiceProxy proxy, int commandBytesMax, Runnable onDissent) {
    this.proxy = proxy;
    this.commandBytesMax = commandBytesMax;
    this.onDissent = onDissent;
  }

  int commandBytesMax() {
    return commandBytesMax;
  }

  /** An ordered command, without waiting. */
  CompletableFuture<byte[]> order(SqlCommand command) throws SQLException {
    return order(command, proxy);
  }

  /** The same for one that may take until a deadline, if that is later than the proxy's own. */
  CompletableFuture<byte[]> order(SqlCommand command, long deadline) throws SQLException {
    long nanos = deadline - System.nanoTime();
    return order(command, nanos > PROXY_NANOS ? proxy.withTimeout(Duration.ofNanos(nanos)) : proxy);
  }

  private CompletableFuture<byte[]> order(SqlCommand command, Caller caller) throws SQLException {
    byte[] bytes = command.encode();
    if (bytes.length > commandBytesMax) {
      throw SqlErrors.exception(
          "54000",
          "the command has "
              + bytes.length
              + " bytes, more than the "
              + commandBytesMax
              + " that the group orders at a time");
    }
    return order(bytes, caller);
  }

  private CompletableFuture<byte[]> order(byte[] bytes, Caller caller) {
    AtomicBoolean dissent = new AtomicBoolean();
    CompletableFuture<byte[]> reply =
        caller.invokeOrderedAsync(
            bytes,
            (one, other) -> {
              boolean same = SqlReply.isSame(one, other);
              if (!same) {
                dissent.set(true);
              }
              return same;
            },
            replies -> replies.get(0));
    return reply.whenComplete((value, failure) -> {
      if (dissent.get()) {
        onDissent.run();
      }
    });
  }

  /**
   * Waits for the answer to a question.
   *
   * @throws SQLException what the group refused; {@code 08006} if it does not answer
   */
  SqlReply awaitAnswer(CompletableFuture<byte[]> question, long deadline) throws SQLException {
    try {
      return await(question, deadline);
    } catch (SQLException e) {
      if (!"08007".equals(e.getSQLState())) {
        throw e;
      }
      SQLException unanswered =
          SqlErrors.exception(
              "08006",
              explainTimeout("too few replicas answer")
                  + "; do they run, and can they be reached?");
      unanswered.initCause(e);
      throw unanswered;
    }
  }

  /** A question, which usually is not ordered. */
  CompletableFuture<byte[]> ask(SqlCommand command) {
    return proxy.invokeUnorderedAsync(command.encode(), SqlReply::isSame, all -> all.get(0));
  }

  /**
   * Waits for an answer.
   *
   * @param deadline in {@link System#nanoTime}
   * @throws SQLException what the group refused, or that it does not answer; with {@code 08007} the
   *     command may have been executed
   */
  SqlReply await(CompletableFuture<byte[]> call, long deadline) throws SQLException {
    try {
      byte[] bytes = call.get(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
      SqlReply reply = SqlReply.decode(bytes);
      if (reply instanceof SqlReply.Failed failed) {
        throw SqlErrors.exception(failed.failure());
      }
      return reply;
    } catch (RefusedException e) {
      throw SqlErrors.exception("08P01", "the replicas speak another language: " + e.getMessage());
    } catch (TimeoutException e) {
      throw SqlErrors.exception(
          "08007", explainTimeout("the group did not answer in time") + "; it may still do it");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlErrors.exception("08007", "interrupted; the group may still do it");
    } catch (ExecutionException e) {
      throw unanswered(e.getCause());
    }
  }

  String explainTimeout(String message) {
    return proxy.explainTimeout(message);
  }

  private static SQLException unanswered(Throwable cause) {
    if (cause instanceof ForbiddenException forbidden) {
      return SqlErrors.forbidden(forbidden);
    } else if (cause instanceof DiskFullException) {
      return SqlErrors.exception("53100", cause.getMessage());
    } else if (cause instanceof InvocationException call
        && call.outcome() == InvocationException.Outcome.BUSY) {
      return SqlErrors.exception("53000", "the group is overloaded: " + cause.getMessage());
    }
    boolean unknown =
        !(cause instanceof InvocationException invocation)
            || switch (invocation.outcome()) {
              case NOT_EXECUTED, BUSY, REFUSED -> false;
              case EXECUTED, MAY_EXECUTE, MAY_HAVE_EXECUTED -> true;
            };
    return SqlErrors.exception(
        unknown ? "08007" : "08006", "the group did not answer: " + cause.getMessage());
  }

  /** An ordered command and its answer. */
  SqlReply call(SqlCommand command, long deadline) throws SQLException {
    return await(order(command, deadline), deadline);
  }

  /** Like {@link #call}, in parts if it must. Each part has as much time as the whole. */
  SqlReply publish(SqlCommand.Publish command, long deadline) throws SQLException {
    byte[] whole = command.encode();
    if (whole.length <= commandBytesMax()) {
      return call(command, deadline);
    }
    long nanos = deadline - System.nanoTime();
    for (long since = System.nanoTime(); ; pause(since, deadline)) {
      SqlReply reply = new SqlReply.Done();
      for (int from = 0, to; from < whole.length && reply instanceof SqlReply.Done; from = to) {
        to = Math.min(whole.length, from + commandBytesMax / 2);
        SqlCommand part =
            new SqlCommand.Part(
                command.certificate().transaction(),
                from,
                whole.length,
                Arrays.copyOfRange(whole, from, to),
                command.defines());
        long until = System.nanoTime() + nanos;
        reply = await(order(part, until), until);
      }
      if (!(reply instanceof SqlReply.Deferred)) {
        return reply;
      }
    }
  }

  private static void pause(long since, long deadline) throws SQLException {
    long now = System.nanoTime();
    long pause = Math.min(DEFERRED_PAUSE_NANOS_MAX, DEFERRED_PAUSE_NANOS + (now - since) / 20);
    if (deadline - now < 3 * pause) {
      throw SqlErrors.exception(
          "57014", "the commit has waited for too long for other large commits");
    }
    LockSupport.parkNanos(pause);
  }

  /** See {@link AdvisoryLocks.Lender}. */
  void lock(SqlCommand lock, long deadline) throws SQLException {
    SqlReply reply = await(order(lock), deadline);
    if (!(reply instanceof SqlReply.Done)) {
      throw unexpected(reply);
    }
  }

  /** A question to one replica; see {@link ServiceProxy#askOne}. */
  CompletableFuture<byte[]> askOne(int replica, byte[] query) {
    return proxy.askOne(replica, query);
  }

  static SQLException unexpected(SqlReply reply) {
    return SqlErrors.exception("08P01", "the group answered something else: " + reply);
  }
}
