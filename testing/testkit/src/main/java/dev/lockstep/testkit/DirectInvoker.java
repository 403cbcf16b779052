package dev.lockstep.testkit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.TimedService;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Calls a service without a cluster, on the caller's thread. */
@NullMarked
record DirectInvoker(
    TestContexts contexts, SingleExecutable service, UUID client, Replier.Outbox pushes)
    implements Invoker {
  private MessageContext nextBatch() {
    MessageContext context = contexts.ordered(client);
    if (service instanceof TimedService timed
        && timed.nextDeadlineMicros() <= context.timestampMicros()) {
      timed.onDeadline(TimedService.contextIn(context.batch()), pushes);
    }
    return context;
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    MessageContext context = nextBatch();
    byte[] result = service.executeOrdered(operation, context);
    return Objects.requireNonNullElse(
        service instanceof Replier replier
            ? replier.reply(context, operation, result, pushes)
            : result,
        new byte[0]);
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    nextBatch();
    return Objects.requireNonNullElse(
        service.executeUnordered(operation, contexts.unordered(client)), new byte[0]);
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
