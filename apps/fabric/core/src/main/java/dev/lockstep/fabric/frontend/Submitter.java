package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Invoker;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.services.command.RefusedException;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the group order envelopes, in the order in which they come. While a command is under way,
 * envelopes are gathered, and leave together: an idle frontend sends each at once, a busy one many
 * in one command. Thread-safe.
 */
final class Submitter {
  private static final Logger LOG = LoggerFactory.getLogger(Submitter.class);

  /** With more, a busy frontend would send many small commands, and each costs an agreement. */
  private static final int UNDER_WAY = 2;

  /** Fewer wait for the command before them, because each command costs an agreement. */
  private static final int MANY = 256;

  /** More than what an envelope has around it in a command. */
  private static final int OVERHEAD_BYTES = 48;

  private static final int COMMAND_BYTES = 512 << 10;
  private static final int REQUEST_OVERHEAD_BYTES = 1024;

  static final Verdict ABANDONED =
      new Verdict(Status.SERVICE_UNAVAILABLE, "the stream that brought it has ended", -1);

  private final Invoker group;
  private final Supplier<RulesVersion> rules;
  private final int requestBytes;
  private final int commandBytes;

  /** Guarded by itself. */
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();

  private int underWay;

  /** A configuration travels alone, because nodes refuse a command as a whole. */
  private record Waiting(
      ByteString envelope, boolean isConfig, Context caller, CompletableFuture<Verdict> verdict) {}

  /**
   * @param requestBytes the group's limit for one request
   * @param rules the version in force
   */
  Submitter(Invoker group, int requestBytes, Supplier<RulesVersion> rules) {
    this.rules = rules;
    this.group = group;
    this.requestBytes = requestBytes;
    this.commandBytes = Math.min(COMMAND_BYTES, requestBytes - REQUEST_OVERHEAD_BYTES);
  }

  /**
   * Has an envelope ordered, unless its caller goes before its turn.
   *
   * @return the verdict of the group; SERVICE_UNAVAILABLE if there is none. Never fails
   */
  CompletableFuture<Verdict> submit(ByteString envelope, boolean isConfig, Context caller) {
    if (envelope.size() > requestBytes - REQUEST_OVERHEAD_BYTES) {
      String info =
          String.format(
              "message is %d bytes and exceeds the %d bytes that the ordering nodes allow"
                  + " (limits.request-bytes in cluster.yaml)",
              envelope.size(), requestBytes - REQUEST_OVERHEAD_BYTES);
      return CompletableFuture.completedFuture(new Verdict(Status.BAD_REQUEST, info, -1));
    }
    Waiting waiting = new Waiting(envelope, isConfig, caller, new CompletableFuture<>());
    synchronized (queue) {
      queue.add(waiting);
    }
    send();
    return waiting.verdict;
  }

  private void send() {
    List<Waiting> abandoned = new ArrayList<>();
    send(abandoned);
    abandoned.forEach(each -> each.verdict.complete(ABANDONED));
  }

  private void send(List<Waiting> abandoned) {
    while (true) {
      List<Waiting> command;
      synchronized (queue) {
        if (queue.isEmpty() || underWay >= UNDER_WAY || (underWay > 0 && queue.size() < MANY)) {
          return;
        }
        command = next(abandoned);
        if (command.isEmpty()) {
          return;
        }
        underWay++;
        byte[] bytes = Commands.submit(command.stream().map(Waiting::envelope).toList());
        // Called in here, so that no other thread's command overtakes this one.
        group
            .invokeOrderedAsync(Commands.withRules(rules.get(), bytes))
            .whenComplete((reply, failure) -> onReply(command, reply, failure));
      }
    }
  }

  private List<Waiting> next(List<Waiting> abandoned) {
    List<Waiting> command = new ArrayList<>();
    long bytes = OVERHEAD_BYTES;
    while (!queue.isEmpty() && command.size() < Commands.MOST_ENVELOPES) {
      if (queue.peek().caller.isCancelled()) {
        abandoned.add(queue.remove());
        continue;
      }
      bytes += queue.peek().envelope.size() + OVERHEAD_BYTES;
      if (!command.isEmpty() && (bytes > commandBytes || !mayShare(command.get(0), queue.peek()))) {
        break;
      }
      command.add(queue.remove());
    }
    return command;
  }

  private static boolean mayShare(Waiting first, Waiting other) {
    return !first.isConfig && !other.isConfig;
  }

  private void onReply(List<Waiting> command, byte[] reply, Throwable failure) {
    synchronized (queue) {
      underWay--;
    }
    if (failure != null) {
      fail(command, failure.getMessage());
    } else {
      try {
        List<Verdict> verdicts = Commands.readVerdicts(reply, command.size());
        for (int i = 0; i < verdicts.size(); i++) {
          command.get(i).verdict.complete(verdicts.get(i));
        }
      } catch (RefusedException e) {
        LOG.warn("the group's answer makes no sense: {}", e.getMessage());
        fail(command, "the ordering nodes' answer makes no sense: do they run another version?");
      }
    }
    send();
  }

  private static void fail(List<Waiting> command, String reason) {
    Verdict verdict = new Verdict(Status.SERVICE_UNAVAILABLE, String.valueOf(reason), -1);
    command.forEach(waiting -> waiting.verdict.complete(verdict));
  }
}
