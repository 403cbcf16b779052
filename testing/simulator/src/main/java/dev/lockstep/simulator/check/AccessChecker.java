package dev.lockstep.simulator.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * I27: each correct replica gives the verdicts of the {@link AccessModel} (RULES 63, 64).
 *
 * <ul>
 *   <li>A session keeps what its OPEN has presented.
 *   <li>The service sees exactly the commands that are allowed, with their callers' organisations
 *       and roles. That also holds in a replay, and after a transfer or a rollback.
 *   <li>A client accepts the model's result, also from tentative replies. {@link ReplyChecker}
 *       compares each final reply.
 *   <li>An unordered read is judged by its connection's certificate, and by a view that has been in
 *       force at the replica since it arrived.
 * </ul>
 */
@NullMarked
final class AccessChecker implements Observer {
  private record Judged(
      Request request, int position, boolean isKeyed, AccessModel.Verdict verdict) {}

  private record Instance(long time, List<Judged> commands) {}

  private record Read(int replica, Digest request) {}

  /** The instance that the replica had delivered then, and each execution since. */
  private record Arrival(long delivered, List<Sighting.ReadServed> served) {}

  private final boolean isOn;
  private final AccessModel model;
  private final KeyedModel service = new KeyedModel();

  /** The common log, after the first state. */
  private final List<Instance> log = new ArrayList<>(List.of(new Instance(0, List.of())));

  /** The views by their first instances. */
  private final TreeMap<Long, View> views = new TreeMap<>();

  private final Map<Digest, Request> requests = new HashMap<>();
  private final Map<Digest, Bytes> results = new HashMap<>();
  private final Map<Long, Bytes> presented = new HashMap<>();
  private final Map<ClientId, Bytes> certificates = new HashMap<>();
  private final Map<Read, Arrival> reads = new HashMap<>();
  private final long[] delivered = new long[Groups.REPLICAS];

  /** Checks that return false until the common log has reached what they are about. */
  private final List<BooleanSupplier> waiting = new ArrayList<>();

  AccessChecker(CheckContext context) {
    isOn = context.view().hasAccessPolicy();
    model = new AccessModel(context);
    views.put(0L, context.view());
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (!isOn) {
      return;
    } else if (sighting instanceof Sighting.Issued seen) {
      requests.put(seen.request().digest(), seen.request());
    } else if (sighting instanceof Sighting.Enrolled seen) {
      certificates.put(seen.client(), seen.certificate().encode());
    } else if (sighting instanceof Sighting.ViewKnown seen && seen.view().id() > 0) {
      views.put(seen.view().firstInstance(), seen.view());
    } else if (sighting instanceof Sighting.Started seen) {
      delivered[seen.replica()] = 0;
      reads.keySet().removeIf(each -> each.replica == seen.replica());
    } else if (sighting instanceof Sighting.Delivered seen) {
      delivered(seen.replica(), seen.delivery());
    } else if (sighting instanceof Sighting.Admitted seen) {
      check(() -> admitted(seen));
    } else if (sighting instanceof Sighting.Answered seen) {
      check(() -> answered(seen));
    } else if (sighting instanceof Sighting.ReadArrived seen) {
      reads.putIfAbsent(
          new Read(seen.replica(), seen.request()),
          new Arrival(delivered[seen.replica()], new ArrayList<>()));
    } else if (sighting instanceof Sighting.ReadServed seen) {
      Arrival arrival = reads.get(new Read(seen.replica(), seen.request()));
      if (arrival != null) {
        arrival.served.add(seen);
      }
    } else if (sighting instanceof Sighting.Replied seen
        && seen.message() instanceof Message.Reply reply) {
      replied(seen.replica(), reply);
    }
  }

  private void check(BooleanSupplier judgement) {
    if (!judgement.getAsBoolean()) {
      waiting.add(judgement);
    }
  }

  private void delivered(int replica, Delivery delivery) {
    delivered[replica] = delivery.instance();
    for (Delivery.Command each : delivery.commands()) {
      if (!presented.getOrDefault(each.session(), each.endorsement()).equals(each.endorsement())) {
        throw violation(
            "replica %d delivers %s with another endorsement than its session has presented",
            replica, each.request());
      }
    }
    if (delivery.instance() != log.size()) {
      return;
    }
    List<Judged> commands = new ArrayList<>();
    int bundled = 0;
    for (Delivery.Command each : delivery.commands()) {
      int position = each.index() + bundled;
      bundled += each.request().commands() - 1;
      for (byte[] command : Bundle.commands(each.request())) {
        AccessModel.Verdict verdict = model.execute(delivery, each, command);
        commands.add(new Judged(each.request(), position++, KeyedCommand.isOne(command), verdict));
        results.put(
            each.request().digest(),
            verdict.reply() == null ? service.execute(new Bytes(command)) : verdict.reply());
      }
    }
    log.add(new Instance(delivery.timestampMicros(), commands));
    waiting.removeIf(BooleanSupplier::getAsBoolean);
  }

  private boolean admitted(Sighting.Admitted seen) {
    if (seen.instance() >= log.size()) {
      return false;
    }
    for (Judged each : log.get((int) seen.instance()).commands) {
      Enrolment caller = seen.callers().get(each.position);
      Bytes reply = each.verdict.reply();
      // The repetition of a keyed command does not reach the service.
      boolean isRight =
          caller == null
              ? reply != null || each.isKeyed
              : reply == null && caller.equals(each.verdict.caller());
      if (!isRight) {
        throw violation(
            "in instance %d the service of replica %d %s %s, but the model has %s: %s",
            seen.instance(),
            seen.replica(),
            caller == null ? "does not get" : "gets from " + caller,
            each.request,
            each.verdict.caller(),
            describe(reply));
      }
    }
    return true;
  }

  private boolean answered(Sighting.Answered seen) {
    Bytes expected = results.get(seen.request().digest());
    if (expected != null && !expected.equals(seen.result())) {
      throw violation(
          "%s is answered with %s, but the model has %s",
          seen.request(), describe(seen.result()), describe(expected));
    }
    return expected != null;
  }

  private void replied(int replica, Message.Reply reply) {
    Request request = requests.get(reply.requestDigest());
    Arrival arrival = reads.get(new Read(replica, reply.requestDigest()));
    if (request == null) {
      return;
    } else if (reply.outcome() == Outcome.OPENED && reply.result() != null) {
      OpenedResult opened = OpenedResult.decodeOrNull(reply.result());
      OpenSession open = OpenSession.decodeOrNull(request.operation());
      // Only an enrolled client is sure to use a nonce once.
      if (opened != null && open != null && certificates.containsKey(request.client())) {
        presented.put(opened.session(), open.endorsement());
      }
    } else if (reply.outcome() == Outcome.EXECUTED && arrival != null) {
      check(() -> read(replica, request, arrival, reply.resultDigest()));
    }
  }

  /** Any execution with this result may explain the reply. {@link ReadChecker} judges its state. */
  private boolean read(int replica, Request request, Arrival arrival, Digest result) {
    Bytes claims = certificates.get(request.client());
    KvOperation operation = KvOperation.decodeOrNull(request.operation());
    if (claims == null || operation == null) {
      return true;
    }
    for (Sighting.ReadServed served : arrival.served) {
      if (!served.result().equals(result)) {
        continue;
      } else if (served.instance() >= log.size()) {
        return false;
      }
      long time = log.get((int) served.instance()).time;
      for (View view : views.tailMap(views.floorKey(arrival.delivered), true).values()) {
        Bytes refusal =
            model
                .read(view, served.instance(), time, request.client(), claims, request.operation())
                .reply();
        if (refusal == null ? !isRefusal(request, result) : digest(refusal).equals(result)) {
          return true;
        }
      }
    }
    throw violation("replica %d gives %s a verdict that no view explains", replica, request);
  }

  /** A reply may have only the digest of its result. */
  private static boolean isRefusal(Request read, Digest result) {
    return AccessModel.refusalsOf(Consortium.needOf(read.operation().array())).stream()
        .anyMatch(each -> digest(each).equals(result));
  }

  private static Digest digest(Bytes result) {
    return ResultDigest.of(Outcome.EXECUTED, result);
  }

  private static String describe(@Nullable Bytes reply) {
    if (reply == null) {
      return "it is allowed";
    }
    String reason = ForbiddenException.reasonIn(reply.array());
    return reason != null
        ? "this client " + reason
        : "'" + new String(reply.array(), ISO_8859_1).replaceAll("[^ -~]", ".") + "'";
  }

  private static Violation violation(String format, Object... values) {
    return new Violation("I27", format.formatted(values));
  }
}
