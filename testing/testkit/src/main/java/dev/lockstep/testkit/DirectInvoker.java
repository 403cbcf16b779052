package dev.lockstep.testkit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Sealer;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.TimedService;
import dev.lockstep.api.TimerFailure;
import dev.lockstep.config.Grants;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls a service without a cluster, on the caller's thread. */
@NullMarked
record DirectInvoker(
    TestContexts contexts, SingleExecutable service, UUID client, Replier.Outbox pushes)
    implements Invoker {
  private static final Logger LOG = LoggerFactory.getLogger(DirectInvoker.class);

  /** Ends the wait for a service that never removes a deadline. */
  private static final int MAX_DEADLINE_BATCHES = 10_000;

  /** As in an idle group, deadlines that remain get further batches. The call joins the last. */
  private MessageContext nextBatch() {
    MessageContext context = contexts.ordered(client);
    long now = context.timestampMicros();
    if (service instanceof TimedService timed) {
      for (int i = 0; i < MAX_DEADLINE_BATCHES && timed.nextDeadlineMicros() <= now; i++) {
        context = i == 0 ? context : contexts.ordered(client);
        MessageContext ofDeadline = TimedService.contextIn(context.batch());
        timed.onDeadline(ofDeadline, pushes);
        showTimerFailures(ofDeadline);
      }
    }
    return context;
  }

  /** A refusal may be what the test expects, so it is only logged. */
  private static void showTimerFailures(MessageContext context) {
    for (TimerFailure each : context.timerFailures()) {
      if (!each.isRefusal()) {
        throw new IllegalStateException(each.detail(), each.cause());
      }
      LOG.warn("{}: {}", each.detail(), each.cause().getMessage());
    }
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    MessageContext context = nextBatch();
    requireRights(operation, context, CallKind.ORDERED);
    byte[] result = service.executeOrdered(operation, context);
    showTimerFailures(context);
    return Objects.requireNonNullElse(
        service instanceof Replier replier
            ? replier.reply(context, operation, result, pushes)
            : result,
        new byte[0]);
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    nextBatch();
    MessageContext context = contexts.unordered(client);
    requireRights(operation, context, CallKind.UNORDERED);
    return Objects.requireNonNullElse(service.executeUnordered(operation, context), new byte[0]);
  }

  @Override
  public Sealer sealer() {
    return contexts.sealerOf(client);
  }

  private void requireRights(byte[] operation, MessageContext context, CallKind kind) {
    if (context.permissionsOrNull() instanceof Grants caller) {
      String refusal = caller.refusal(0, service, operation, kind);
      if (refusal != null) {
        throw new ForbiddenException("client " + caller.enrolment().name() + " " + refusal);
      }
    }
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return completedFuture(operation).thenApply(this::invokeOrdered);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return completedFuture(operation).thenApply(this::invokeUnordered);
  }
}
