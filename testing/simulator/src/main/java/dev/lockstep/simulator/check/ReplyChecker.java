package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.Reply;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.state.SessionId;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Delivered;
import dev.lockstep.simulator.Sighting.Issued;
import dev.lockstep.simulator.Sighting.Replied;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * I15: what each correct replica tells clients about requests in sessions is true, whether or not a
 * client comes to believe it. Clients need f+1 equal answers, so f correct replicas that lie are as
 * bad as f more that are Byzantine.
 *
 * <ul>
 *   <li>EXECUTED comes with the answer of the reference service, and with the instance;
 *   <li>CONFLICT means that another request was executed in its place, FORGOTTEN that some was;
 *   <li>what is EXPIRED is never executed from there on (RULES 9);
 *   <li>an OPEN of a correct client has one session, whoever is asked, until the time is set back.
 * </ul>
 */
public final class ReplyChecker implements Observer {
  private record Place(long session, long sequence) {}

  private record Executed(Digest request, long instance, Digest result) {}

  /** An OPEN's deadline is in the group's time, so it can hold again after a correction (F116). */
  private record Opening(Digest request, int corrections) {}

  private final KeyedModel service = new KeyedModel();
  private final Map<Place, Executed> executed = new HashMap<>();

  /** Of requests that are said to have expired the lowest instance at which that was said. */
  private final Map<Digest, Long> expired = new HashMap<>();

  /**
   * What clients want executed in sessions. Not reads, whatever session they name, nor CLOSEs,
   * which the protocol itself executes.
   */
  private final Set<Digest> ordered = new HashSet<>();

  /** OPENs of correct clients; others may use one nonce twice. */
  private final Set<Digest> opens = new HashSet<>();

  /** The session of each OPEN. */
  private final Map<Opening, Long> opened = new HashMap<>();

  /** The instances that set the time back. */
  private final TreeSet<Long> corrections = new TreeSet<>();

  private long timeMicros;

  /** Of the common log. */
  private long length;

  private final int resultBytes;
  private final AccessModel access;

  public ReplyChecker(CheckContext context) {
    access = new AccessModel(context);
    resultBytes = context.view().limits().replyCacheBytes();
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Issued seen) {
      if (seen.request().kind() == Request.Kind.ORDERED) {
        ordered.add(seen.request().digest());
      } else if (seen.correct() && seen.request().kind() == Request.Kind.OPEN) {
        opens.add(seen.request().digest());
      }
    } else if (sighting instanceof Delivered seen) {
      delivered(seen.delivery());
    } else if (sighting instanceof Replied seen && seen.message() instanceof Reply reply) {
      replied(seen.replica(), reply);
    }
  }

  private void delivered(Delivery delivery) {
    if (delivery.instance() != length + 1) {
      return;
    }
    length++;
    if (delivery.timestampMicros() < timeMicros) {
      corrections.add(length);
    }
    timeMicros = delivery.timestampMicros();
    for (Delivery.Command command : delivery.commands()) {
      Request request = command.request();
      if (request.kind() != Request.Kind.ORDERED) {
        continue;
      }
      Bytes result =
          Bundle.execute(request, each -> execute(delivery, command, each).array(), resultBytes);
      executed.put(
          new Place(command.session(), command.sequence()),
          new Executed(request.digest(), length, ResultDigest.of(Outcome.EXECUTED, result)));
      Long since = expired.get(request.digest());
      if (since != null && since < length) {
        throw new Violation(
            "I15",
            "instance "
                + length
                + " executes "
                + request
                + ", which a client was told to have expired at instance "
                + since);
      }
    }
  }

  private Bytes execute(Delivery delivery, Delivery.Command request, byte[] command) {
    Bytes ofHost = access.execute(delivery, request, command).reply();
    return ofHost == null ? service.execute(new Bytes(command)) : ofHost;
  }

  private void replied(int replica, Reply reply) {
    Outcome outcome = reply.outcome();
    boolean hasResult = outcome == Outcome.EXECUTED || outcome == Outcome.OPENED;
    // Beside a refusal may stand the group's time, which is not the same at all replicas.
    Bytes result = hasResult ? reply.result() : Bytes.EMPTY;
    if (result != null && !ResultDigest.of(outcome, result).equals(reply.resultDigest())) {
      throw lie(replica, reply, "its result hashes to something else");
    }
    if (reply.outcome() == Outcome.OPENED && opens.contains(reply.requestDigest())) {
      opened(replica, reply);
    }
    if (reply.instance() > length || !ordered.contains(reply.requestDigest())) {
      // The log may have got past what any replica with a proved state delivered.
      return;
    }
    Executed there = executed.get(new Place(reply.session(), reply.sequence()));
    boolean isIt = there != null && there.request.equals(reply.requestDigest());
    switch (reply.outcome()) {
      case EXECUTED -> {
        if (!isIt
            || there.instance != reply.instance()
            || !there.result.equals(reply.resultDigest())) {
          throw lie(replica, reply, "there is " + there);
        }
      }
      case CONFLICT -> {
        if (there == null || isIt) {
          throw lie(replica, reply, "there is " + there);
        }
      }
      case FORGOTTEN -> {
        // Whether it was this one is forgotten, too.
        if (there == null) {
          throw lie(replica, reply, "there is nothing");
        }
      }
      case EXPIRED -> {
        if (isIt && there.instance > reply.instance()) {
          throw lie(replica, reply, "it is executed after that, at " + there.instance);
        }
        expired.merge(reply.requestDigest(), reply.instance(), Math::min);
      }
      default -> {}
    }
  }

  private void opened(int replica, Reply reply) {
    OpenedResult result = reply.result() == null ? null : OpenedResult.decodeOrNull(reply.result());
    if (result == null) {
      return;
    }
    int earlier = corrections.headSet(SessionId.instance(result.session()), true).size();
    Long before = opened.putIfAbsent(new Opening(reply.requestDigest(), earlier), result.session());
    if (before != null && before != result.session()) {
      throw lie(replica, reply, "it opened session " + before + ", not " + result.session());
    }
  }

  private static Violation lie(int replica, Message.Reply reply, String truth) {
    return new Violation(
        "I15", "replica " + replica + " tells a client " + reply + ", but " + truth);
  }
}
