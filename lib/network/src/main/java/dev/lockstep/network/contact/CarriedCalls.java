package dev.lockstep.network.contact;

import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactServer.Event;
import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.bytes.Digest;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica as the receiver of calls that others have carried: it checks each, hands it to the core
 * and remembers where its reply goes. A call that fails a check is dropped. Nobody is punished for
 * it, because the client and the replicas on its way cannot be told apart.
 */
@NullMarked
final class CarriedCalls {
  /** Unanswered calls of one connection. A correct client has one, but a replica may lag. */
  static final int MOST_OPEN = 8;

  /** The way back. */
  record Route(Pass pass, long counter, int contact, boolean isRead, long since) {}

  private final Passes passes;
  private final ContactServer.Core core;
  private final ContactRule rule;
  private final Map<Digest, Route> routes = new HashMap<>();

  CarriedCalls(Passes passes, ContactServer.Core core, ContactRule rule) {
    this.passes = passes;
    this.core = core;
    this.rule = rule;
  }

  /** Returns whether it was taken. */
  boolean take(Call call, boolean isLeader, long now) {
    Payload payload = call.payload();
    Pass pass = passes.valid(call.next().pass());
    if (pass == null || !isFromClient(call, pass, isLeader)) {
      core.count(Event.UNPROVED);
      return false;
    }
    boolean hasRoom = pass.open < MOST_OPEN && !routes.containsKey(payload.digest());
    boolean isRead = payload.isRead();
    boolean isSigned = !isRead && core.quorums().view().requestsAreSigned();
    // A follower must not refuse what the leader may propose, unless that proves itself.
    boolean mayRefuse = isLeader || isRead || isSigned;
    if (payload.counter() <= (isRead ? pass.takenRead : pass.taken)
        || !rule.isCarried(payload.counter(), pass.recalled)
        || (mayRefuse && (pass.isClosed() || !hasRoom))) {
      core.count(Event.DROPPED);
      return false;
    }
    if (isRead) {
      pass.takenRead = payload.counter();
    } else {
      pass.taken = payload.counter();
    }
    core.count(Event.TAKEN);
    if (isSigned) {
      pass.channel.receive(payload.message());
    } else {
      core.take(pass.channel.client(), payload.message());
    }
    // Only now: a call that the core answers at once, as it does a replay, keeps its room for a
    // while.
    if (pass.isClosed()) {
      passes.spend(pass);
    } else if (hasRoom) {
      pass.open++;
      routes.put(
          payload.digest(), new Route(pass, payload.counter(), payload.contact(), isRead, now));
    }
    return true;
  }

  private boolean isFromClient(Call call, Pass pass, boolean isLeader) {
    Payload payload = call.payload();
    Tag expected =
        isLeader
            ? pass.key.forLeader(payload, rule.coveredForLeader(call.followers()))
            : pass.key.forFollower(payload);
    return rule.isFromClient(expected, call.next().tag())
        && payload.message().request().client().equals(pass.channel.client());
  }

  void onRecalled(Pass pass, long counter) {
    pass.recalled = Math.max(pass.recalled, counter);
    core.count(Event.RECALLED);
  }

  /** The request was executed. Returns null if its reply takes the client's own connections. */
  @Nullable Route onExecuted(Digest request) {
    Route route = routes.isEmpty() ? null : routes.remove(request);
    if (route == null) {
      return null;
    }
    route.pass.open--;
    return !route.pass.isClosed() && rule.isCarried(route.counter, route.pass.recalled)
        ? route
        : null;
  }

  /** Forgets those that were taken before this time. */
  void expire(long before) {
    routes.values().removeIf(route -> route.since < before && release(route));
  }

  private static boolean release(Route route) {
    route.pass.open--;
    return true;
  }
}
