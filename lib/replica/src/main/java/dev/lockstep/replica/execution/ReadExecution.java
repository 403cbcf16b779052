package dev.lockstep.replica.execution;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import java.util.HashMap;
import java.util.Map;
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

  /** Returns the result of the whole request. */
  ServiceResult execute(ClientId client, Request request, MessageContext context) {
    Map<Integer, String> threw = new HashMap<>();
    int[] next = {0};
    Bytes result =
        Bundle.execute(request, command -> read(command, context, next[0]++, threw), resultBytes);
    thrown.record(client, request, threw);
    return BatchExecution.hashed(result);
  }

  private byte @Nullable [] read(
      byte[] command, MessageContext context, int index, Map<Integer, String> threw) {
    try {
      return service instanceof SingleExecutable single
          ? single.executeUnordered(command, context)
          : ((BatchExecutable) service).executeUnordered(command, context);
    } catch (Throwable e) {
      failures.onReadException(context, e);
      threw.put(index, e.getClass().getName());
      return null;
    }
  }
}
