package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.api.DiskFullException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

  static final Verdict NOT_UPGRADED =
      new Verdict(
          Status.FORBIDDEN,
          "the ordering nodes refused the message, which needs 'rules: 2' in their fabric.yaml",
          -1);

  private final Invoker group;
  private final RulesVersion newest;
  private final int requestBytes;
  private final int commandBytes;

  /** Guarded by itself. */
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();

  private int underWay;

  /** Whether the nodes admitted the last command of version 2. */
  private boolean upgraded;

  /** A configuration travels alone, because nodes refuse a command as a whole. */
  private record Waiting(
      ByteString envelope,
      RulesVersion rules,
      boolean isConfig,
      CompletableFuture<Verdict> verdict) {}

  /**
   * @param requestBytes the group's limit for one request
   */
  Submitter(Invoker group, int requestBytes, RulesVersion newest) {
    this.newest = newest;
    this.group = group;
    this.requestBytes = requestBytes;
    this.commandBytes = Math.min(COMMAND_BYTES, requestBytes - REQUEST_OVERHEAD_BYTES);
  }

  /**
   * Has an envelope ordered.
   *
   * @param rules the oldest version that accepts it
   * @return the verdict of the group; SERVICE_UNAVAILABLE if there is none. Never fails
   */
  CompletableFuture<Verdict> submit(ByteString envelope, RulesVersion rules, boolean isConfig) {
    if (envelope.size() > requestBytes - REQUEST_OVERHEAD_BYTES) {
      String info =
          String.format(
              "message is %d bytes and exceeds the %d bytes that the ordering nodes allow"
                  + " (limits.request-bytes in cluster.yaml)",
              envelope.size(), requestBytes - REQUEST_OVERHEAD_BYTES);
      return CompletableFuture.completedFuture(new Verdict(Status.BAD_REQUEST, info, -1));
    }
    Waiting waiting =
        new Waiting(
            envelope,
            isConfig && newest.includes(RulesVersion.V3) ? newest : rules,
            isConfig,
            new CompletableFuture<>());
    synchronized (queue) {
      queue.add(waiting);
    }
    send();
    return waiting.verdict;
  }

  private void send() {
    while (true) {
      List<Waiting> command;
      synchronized (queue) {
        if (queue.isEmpty() || underWay >= UNDER_WAY || (underWay > 0 && queue.size() < MANY)) {
          return;
        }
        underWay++;
        command = next();
        byte[] bytes = Commands.submit(command.stream().map(Waiting::envelope).toList());
        // Called in here, so that no other thread's command overtakes this one.
        group
            .invokeOrderedAsync(Commands.withRules(rulesOf(command), bytes))
            .whenComplete((reply, failure) -> onReply(command, reply, failure));
      }
    }
  }

  private List<Waiting> next() {
    List<Waiting> command = new ArrayList<>();
    long bytes = OVERHEAD_BYTES;
    while (!queue.isEmpty() && command.size() < Commands.MOST_ENVELOPES) {
      bytes += queue.peek().envelope.size() + OVERHEAD_BYTES;
      if (!command.isEmpty() && (bytes > commandBytes || !mayShare(command.get(0), queue.peek()))) {
        break;
      }
      command.add(queue.remove());
    }
    return command;
  }

  private boolean mayShare(Waiting first, Waiting other) {
    return !first.isConfig && !other.isConfig && (upgraded || first.rules == other.rules);
  }

  private static RulesVersion rulesOf(List<Waiting> command) {
    return Collections.max(command.stream().map(Waiting::rules).toList());
  }

  private void onReply(List<Waiting> command, byte[] reply, Throwable failure) {
    boolean needsV2 = rulesOf(command) == RulesVersion.V2;
    synchronized (queue) {
      underWay--;
      if (needsV2) {
        upgraded = failure == null;
      }
    }
    if (failure != null) {
      if (needsV2 && isRefusal(failure)) {
        command.stream()
            .filter(each -> each.rules == RulesVersion.V2)
            .forEach(each -> each.verdict.complete(NOT_UPGRADED));
      }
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

  private static boolean isRefusal(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof InvocationException refused
        && !(refused instanceof DiskFullException)
        && refused.outcome() == InvocationException.Outcome.REFUSED;
  }

  private static void fail(List<Waiting> command, String reason) {
    Verdict verdict = new Verdict(Status.SERVICE_UNAVAILABLE, String.valueOf(reason), -1);
    command.forEach(waiting -> waiting.verdict.complete(verdict));
  }
}
