package dev.lockstep.client;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.api.ReplyComparator;
import dev.lockstep.api.ReplyExtractor;
import dev.lockstep.api.ReplyListener;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.client.Invocation;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.GroupRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of the application on its way through the loop. */
final class Call extends Invocation {
  private static final Logger LOG = LoggerFactory.getLogger(Call.class);

  final Caller session;
  final ReplyListener listener;
  final CompletableFuture<byte[]> future = new CompletableFuture<>();
  final boolean read;
  private final int operationBytes;
  private final boolean keyed;

  /** What enough replicas say that its command threw; null if they do not. */
  String thrownClass;

  /** Is told which replica has replied; null unless the call is traced. */
  IntConsumer replies;

  /** What became of it, from its end in the core until its caller is told. */
  private ClientResult.Status status;

  private byte[] result;
  private String causeOrNull;

  Call(
      Caller session,
      byte[] operation,
      Request.Kind kind,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      ReplyListener listener) {
    super(
        session.lane(),
        kind,
        withDeadline(session, kind, Objects.requireNonNull(operation, "operation")),
        ofBytes(comparator, listener),
        ofBytes(extractor),
        System.nanoTime() / 1000 + Math.min(session.timeoutMicros(), Long.MAX_VALUE / 2));
    this.session = session;
    this.listener = listener;
    read = kind == Request.Kind.UNORDERED;
    operationBytes = operation.length;
    keyed = !read && KeyedCommand.isOne(operation);
  }

  private static byte[] withDeadline(Caller session, Request.Kind kind, byte[] operation) {
    return kind == Request.Kind.ORDERED
            && KeyedCommand.isOne(operation)
            && GroupRule.KEYED_DEADLINES.holdsIn(session.proxy().view())
        ? KeyedCommand.withDeadline(operation)
        : operation;
  }

  @Override
  protected long oldestSessionMicros() {
    return keyed ? KeyedCommand.DEADLINE_MICROS / 2 : super.oldestSessionMicros();
  }

  /** For the core; null to compare digests. */
  private static dev.lockstep.protocol.client.ReplyComparator ofBytes(
      ReplyComparator comparator, ReplyListener listener) {
    if (comparator == null) {
      // A listener wants every reply whole, and that is what replicas send when asked for custom
      // comparison.
      return listener == null ? null : Bytes::equals;
    }
    return (one, other) -> {
      try {
        return isRefusal(one) || isRefusal(other)
            ? one.equals(other)
            : comparator.isSame(one.array(), other.array());
      } catch (Throwable e) {
        // The bytes may be a liar's: what breaks on them, be it the stack, is not the same.
        LOG.debug("a comparator of the application threw", e);
        return false;
      }
    };
  }

  /** The application's comparator and extractor know only the replies of its service. */
  private static boolean isRefusal(Bytes reply) {
    return ForbiddenException.reasonIn(reply.array()) != null;
  }

  /** For the core; null to take any reply of the quorum. */
  private static dev.lockstep.protocol.client.ReplyExtractor ofBytes(ReplyExtractor extractor) {
    if (extractor == null) {
      return null;
    }
    return replies -> {
      if (isRefusal(replies.get(0))) {
        return replies.get(0);
      }
      List<byte[]> arrays = new ArrayList<>(replies.size());
      replies.forEach(reply -> arrays.add(reply.array()));
      try {
        byte[] value = extractor.extract(arrays);
        return value == null ? null : new Bytes(value);
      } catch (Throwable e) {
        LOG.debug("an extractor of the application threw", e);
        return null;
      }
    };
  }

  @Override
  protected void onEnded(ClientResult.Status how, byte[] resultOrNull) {
    status = how;
    result = resultOrNull;
    causeOrNull = session.proxy().loop().onEnded(this);
  }

  /** Tells the caller, with application code on this thread. */
  void complete() {
    boolean executed = status == ClientResult.Status.EXECUTED;
    ForbiddenException forbidden = executed ? session.proxy().access().refusalIn(result) : null;
    if (forbidden != null) {
      fail(forbidden);
      return;
    }
    // A replier may have made a reply of the failure.
    if (thrownClass != null
        && (executed ? isReplyEmpty() : status == ClientResult.Status.FORGOTTEN)) {
      fail(new CommandThrewException(thrownClass));
    } else if (executed) {
      future.complete(result);
      if (listener != null) {
        listener.onCompleted(result);
      }
    } else {
      fail(failure());
    }
  }

  /** Whether the service's part of the result is empty. A key puts a status in front of it. */
  private boolean isReplyEmpty() {
    return result.length == 0
        || keyed && result.length == 1 && result[0] == KeyedCommand.Status.FIRST.ordinal();
  }

  void fail(InvocationException failure) {
    future.completeExceptionally(failure);
    if (listener != null) {
      listener.onFailed(failure);
    }
  }

  private InvocationException failure() {
    boolean late = System.nanoTime() / 1000 >= deadlineMicros();
    String why = late ? session.proxy().explainTimeout() : causeOrNull;
    return switch (status) {
      case MAY_EXECUTE ->
          failure(late, Outcome.MAY_EXECUTE, why, "the operation may still be executed");
      case NOT_EXECUTED ->
          failure(
              late, Outcome.NOT_EXECUTED, why, "the operation was not executed and will not be");
      case FORGOTTEN ->
          new InvocationException(
              Outcome.EXECUTED,
              "the operation was executed, but its result is not available: it is too"
                  + " large, too old, or differs between replicas, or the service threw");
      case CONFLICT ->
          new InvocationException(
              Outcome.NOT_EXECUTED,
              "another operation was executed in its place; does another process use this"
                  + " session?");
      case LOST ->
          new InvocationException(
              Outcome.MAY_HAVE_EXECUTED,
              "the session is over; the operation may have been executed before, but"
                  + " will not be from now on");
      case BUSY ->
          new InvocationException(
              Outcome.BUSY,
              "the replicas have no room for more requests; the operation was not executed");
      case REFUSED ->
          session
              .proxy()
              .loop()
              .fullDisks
              .refusal()
              .filter(any -> operationBytes <= session.proxy().maxOperationBytes())
              .orElseGet(() -> new InvocationException(Outcome.REFUSED, refusal()));
      case EXECUTED -> throw new IllegalArgumentException("an executed call has not failed");
    };
  }

  private String refusal() {
    int limit = session.proxy().maxOperationBytes();
    return operationBytes <= limit
        ? "the replicas refuse the operation"
        : "the operation is larger than the group allows: it has "
            + operationBytes
            + " bytes, and limits.request-bytes is "
            + limit;
  }

  private static InvocationException failure(
      boolean late, Outcome outcome, String whyOrNull, String known) {
    String sentence = whyOrNull == null ? known : whyOrNull + "; " + known;
    return late
        ? new InvocationTimeoutException(outcome, sentence)
        : new InvocationException(outcome, sentence);
  }

  /** The name of a failure in metrics and traces. */
  static String outcome(Throwable failure) {
    if (failure instanceof CommandThrewException) {
      return "threw";
    }
    return failure instanceof InvocationException known
        ? known.outcome().name().toLowerCase(Locale.ROOT)
        : "cancelled";
  }
}
