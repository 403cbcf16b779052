package dev.lockstep.replica.execution;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the commands of unordered requests on the service, and records those that throw. */
@NullMarked
final class ReadExecution {
  private final Executable service;
  private final int resultBytes;
  private final ServiceFailures failures;
  private final ThrownCommands thrown;

  ReadExecution(
      Executable service, int resultBytes, ServiceFailures failures, ThrownCommands thrown) {
    this.service = service;
    this.resultBytes = resultBytes;
    this.failures = failures;
    this.thrown = thrown;
  }

  /**
   * Returns the result of the whole request.
   *
   * @param refusals says why the caller may not make a read, or gives null
   */
  ServiceResult execute(
      ClientId client,
      Request request,
      MessageContext context,
      Function<byte[], @Nullable String> refusals) {
    Map<Integer, String> threw = new HashMap<>();
    int[] next = {0};
    Bytes result =
        Bundle.execute(
            request,
            command -> {
              int index = next[0]++;
              return guarded(
                  command,
                  context,
                  refusals,
                  e -> {
                    failures.onReadException(context, e);
                    threw.put(index, e.getClass().getName());
                  });
            },
            resultBytes);
    thrown.record(client, request, threw);
    return BatchExecution.hashed(result);
  }

  private byte @Nullable [] guarded(
      byte[] sent,
      MessageContext context,
      Function<byte[], @Nullable String> refusals,
      Consumer<Throwable> onFailure) {
    if (!(context.permissionsOrNull() instanceof Grants caller)) {
      return read(service, sent, context, onFailure);
    }
    CallEnvelope envelope = CallEnvelope.of(sent);
    byte[] command = envelope == null ? sent : envelope.command();
    String refusal = refusals.apply(command);
    if (refusal != null) {
      return ForbiddenException.reply(refusal);
    } else if (envelope == null || envelope.user().isEmpty()) {
      return read(service, command, context, onFailure);
    }
    return read(service, command, context.sameRead(caller.forUser(envelope.user())), onFailure);
  }

  /** Null if the service throws. */
  static byte @Nullable [] read(
      Executable service, byte[] command, MessageContext context, Consumer<Throwable> onFailure) {
    try {
      byte[] result =
          service instanceof SingleExecutable single
              ? single.executeUnordered(command, context)
              : ((BatchExecutable) service).executeUnordered(command, context);
      if (isForged(result, context)) {
        throw new IllegalStateException("its result has the form of the replica's refusal");
      }
      return result;
    } catch (Throwable e) {
      onFailure.accept(e);
      return null;
    }
  }

  /** A service that returns what clients have stored must not seem to have refused a command. */
  static boolean isForged(byte @Nullable [] result, MessageContext context) {
    return context.permissionsOrNull() != null && ForbiddenException.reasonIn(result) != null;
  }
}
