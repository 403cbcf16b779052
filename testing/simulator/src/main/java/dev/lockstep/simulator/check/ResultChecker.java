package dev.lockstep.simulator.check;

import dev.lockstep.histories.KvModel;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Delivery.Command;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Delivered;
import dev.lockstep.simulator.Sighting.Denied;
import dev.lockstep.simulator.Sighting.Ended;
import dev.lockstep.simulator.Sighting.Invoked;
import dev.lockstep.simulator.Sighting.Issued;
import dev.lockstep.simulator.Sighting.Proved;
import dev.lockstep.simulator.Sighting.Returned;
import dev.lockstep.simulator.Sighting.Started;
import dev.lockstep.simulator.Sighting.Unknown;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * I9: what a correct client is told about an ordered operation is what the reference service
 * answers at the operation's position in the common log, what was acknowledged stays in the log,
 * and what was said never to be executed is not.
 *
 * <p>A client's calls are matched with its requests by the bytes of the operation. When a client
 * asks for the same thing more than once, any of its requests that has the right result will do,
 * but each for one call only.
 *
 * <p>A result may come before the delivery only if tentative replies have bound the request. It is
 * judged when that request is delivered, which must happen.
 */
public final class ResultChecker implements Observer {
  private record Call(ClientId client, boolean read, Bytes operation) {}

  private record Asked(ClientId client, Bytes operation) {}

  private record Executed(long instance, Bytes result) {}

  private record Early(long call, Call asked, Bytes result) {}

  /** The command at this index of a request. */
  private record Part(Digest request, int index) {}

  private final KvModel service = new KvModel();
  private final Map<Long, Call> calls = new HashMap<>();
  private final Map<Asked, List<Part>> requests = new HashMap<>();

  /** Requests of correct clients; absent until executed. */
  private final Map<Part, Executed> results = new HashMap<>();

  /** How often a client asked for the same write. */
  private final Map<Asked, Integer> invocations = new HashMap<>();

  /** How often it was executed. */
  private final Map<Asked, Integer> executions = new HashMap<>();

  /** Requests of which a client was told that they are never executed, with their calls. */
  private final Map<Part, Long> denied = new HashMap<>();

  private final TentativeChecker tentative;

  /** Results that came before their requests were delivered. */
  private final List<Early> early = new ArrayList<>();

  private final long[] delivered;
  private long length;
  private long acknowledged;

  public ResultChecker(CheckContext context) {
    delivered = new long[Groups.REPLICAS];
    tentative = new TentativeChecker(context);
  }

  @Override
  public void saw(long now, Sighting sighting) {
    tentative.saw(now, sighting);
    if (sighting instanceof Started seen) {
      started(seen.replica(), seen.state());
    } else if (sighting instanceof Proved seen) {
      proved(seen.replica(), seen.instance());
    } else if (sighting instanceof Delivered seen) {
      delivered(seen.replica(), seen.delivery());
      early.removeIf(each -> judge(each.call, each.asked, each.result));
    } else if (sighting instanceof Issued seen) {
      issued(seen.client(), seen.correct(), seen.request());
    } else if (sighting instanceof Invoked seen) {
      invoked(seen.client(), seen.call(), seen.read(), seen.operation());
    } else if (sighting instanceof Returned seen) {
      returned(seen.client(), seen.call(), seen.result());
    } else if (sighting instanceof Denied seen) {
      denied(seen.client(), seen.call());
    } else if (sighting instanceof Unknown seen) {
      unknown(seen.call());
    } else if (sighting instanceof Ended) {
      ended();
    }
  }

  @Override
  public boolean isSettled() {
    return early.isEmpty();
  }

  private void started(int replica, StartState state) {
    delivered[replica] = state.checkpoint() == null ? 0 : state.checkpoint().instance();
  }

  private void proved(int replica, long instance) {
    delivered[replica] = instance;
  }

  private void issued(ClientId client, boolean correct, Request request) {
    if (correct && request.kind() == Request.Kind.ORDERED) {
      byte[][] operations = Bundle.commands(request);
      for (int i = 0; i < operations.length; i++) {
        requests
            .computeIfAbsent(new Asked(client, new Bytes(operations[i])), a -> new ArrayList<>(1))
            .add(new Part(request.digest(), i));
      }
    }
  }

  private void delivered(int replica, Delivery delivery) {
    delivered[replica] = delivery.instance();
    if (delivery.instance() != length + 1) {
      return;
    }
    length++;
    for (Command command : delivery.commands()) {
      Request request = command.request();
      if (request.kind() == Request.Kind.ORDERED) {
        byte[][] operations = Bundle.commands(request);
        for (int i = 0; i < operations.length; i++) {
          execute(request.client(), new Part(request.digest(), i), new Bytes(operations[i]));
        }
      }
    }
  }

  private void execute(ClientId client, Part part, Bytes operation) {
    Executed executed = new Executed(length, service.execute(operation));
    results.put(part, executed);
    checkDenied(part, executed);
    Asked asked = new Asked(client, operation);
    // A call may be sent again in another request, which no replica can know to be the same.
    if (executions.merge(asked, 1, Integer::sum)
        > invocations.getOrDefault(asked, Integer.MAX_VALUE)) {
      throw new Violation(
          "I9",
          "instance "
              + length
              + " executes more often than it was asked for what "
              + client
              + " wanted");
    }
  }

  private void invoked(ClientId client, long call, boolean read, Bytes operation) {
    calls.put(call, new Call(client, read, operation));
    // A client orders a read again if its result was evicted.
    if (!read) {
      invocations.merge(new Asked(client, operation), 1, Integer::sum);
    }
  }

  /**
   * What a client was told never to be executed is not. Only of operations that it asked for once:
   * else it cannot be said which of its requests was meant.
   */
  private void denied(ClientId client, long call) {
    Call asked = calls.get(call);
    Asked operation = asked == null ? null : new Asked(client, asked.operation);
    if (operation == null || asked.read || invocations.get(operation) > 1) {
      return;
    }
    for (Part request : requests.getOrDefault(operation, List.of())) {
      denied.put(request, call);
      checkDenied(request, results.get(request));
    }
  }

  private void checkDenied(Part request, Executed executed) {
    if (executed != null && denied.containsKey(request)) {
      throw new Violation(
          "I9",
          "the client was told that call "
              + denied.get(request)
              + " is never executed, but instance "
              + executed.instance
              + " does");
    }
  }

  private void unknown(long call) {
    calls.remove(call);
  }

  private void returned(ClientId client, long call, Bytes result) {
    Call asked = calls.remove(call);
    // Reads may be served out of order; only the history as a whole can judge them.
    if (asked == null || asked.read) {
      return;
    }
    if (!judge(call, asked, result)) {
      early.add(new Early(call, asked, result));
    }
  }

  /** Returns false if the result cannot be judged yet. */
  private boolean judge(long call, Call asked, Bytes result) {
    ClientId client = asked.client;
    List<Part> candidates = requests.getOrDefault(new Asked(client, asked.operation), List.of());
    Executed wrong = null;
    for (int i = 0; i < candidates.size(); i++) {
      Executed executed = results.get(candidates.get(i));
      if (executed != null && executed.result.equals(result)) {
        candidates.remove(i);
        acknowledged = Math.max(acknowledged, executed.instance);
        return true;
      }
      wrong = executed == null ? wrong : executed;
    }
    if (candidates.stream()
        .anyMatch(each -> !results.containsKey(each) && tentative.isBound(each.request))) {
      return false;
    }
    throw new Violation(
        "I9",
        "call "
            + call
            + " of "
            + client
            + (wrong == null
                ? " was answered, but no correct replica delivered its request"
                : " was answered "
                    + show(result)
                    + ", but the reference answers "
                    + show(wrong.result)
                    + " at instance "
                    + wrong.instance));
  }

  private static String show(Bytes result) {
    StringBuilder text = new StringBuilder().append(result.length()).append(" bytes ");
    for (int i = 0; i < Math.min(8, result.length()); i++) {
      text.append(String.format("%02x", result.array()[i]));
    }
    return text.toString();
  }

  private void ended() {
    if (!early.isEmpty()) {
      throw new Violation(
          "I9", "call " + early.get(0).call + " was answered tentatively, and never delivered so");
    }
    long longest = 0;
    for (long log : delivered) {
      longest = Math.max(longest, log);
    }
    if (longest < acknowledged) {
      throw new Violation(
          "I9",
          "instance "
              + acknowledged
              + " was acknowledged, but the longest log at the end has "
              + longest);
    }
  }
}
