package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * V6: in a calm group nobody waits for longer than docs/operate/security.md says, unless the leader
 * is replaced. That covers each ordered request and each call of a correct client, each signed view
 * change, and each instance that f+1 correct replicas have voted on. Times are in timeouts.
 */
@NullMarked
final class DelayChecker implements Observer {
  /** An instance has two, and a third for the change of leader. */
  private static final int PER_INSTANCE = 3;

  /** A call may need a session, an unordered attempt and an ordered one. */
  private static final int STEPS_OF_A_CALL = 3;

  /** A read may wait for one retransmission timeout, and a result from liars for two more. */
  private static final int RETRANSMISSIONS = 3;

  /** A call, or the managers' change, which takes so many requests in a row. */
  private static final class Task {
    final String name;
    final double since;
    final int steps;

    /** The most that a request of its client was allowed meanwhile. */
    double perStep = 2 * RequestWait.PER_WAIT;

    Task(String name, double since, int steps) {
      this.name = name;
      this.since = since;
      this.steps = steps;
    }
  }

  private record Call(ClientId client, Task task) {}

  private final CheckContext context;
  private final Surroundings around;
  private final Groups groups;
  private final DeadlineWait deadline;
  private final CalmClock clock = new CalmClock();
  private final Map<Digest, RequestWait> requests = new LinkedHashMap<>();
  private final Map<Long, Call> calls = new TreeMap<>();
  private @Nullable Task change;

  /** By instance: the correct replicas that have voted on it in the highest regency. */
  private final TreeMap<Long, Long> voters = new TreeMap<>();

  /** By instance: when they became f+1. */
  private final TreeMap<Long, Double> openSince = new TreeMap<>();

  private long delivered;

  /** When a batch with requests was last delivered. */
  private double progressAt;

  DelayChecker(CheckContext context, Surroundings around) {
    this.context = context;
    this.around = around;
    groups = new Groups(context);
    deadline = new DeadlineWait(context.clockBoundMicros());
  }

  @Override
  public void saw(long now, Sighting sighting) {
    groups.saw(sighting);
    deadline.saw(now, sighting);
    if (clock.saw(now, sighting)) {
      voters.clear();
      openSince.clear();
    }
    if (sighting instanceof Sighting.Polled seen) {
      polled(seen.isCalm());
      if (seen.isCalm() && context.wrongClocks().isEmpty()) {
        deadline
            .dueSince(now, clock.now())
            .ifPresent(since ->
                check("the service's deadline", Math.max(since, progressAt), PER_INSTANCE + 2));
      }
    } else if (sighting instanceof Sighting.Persisting seen) {
      persisting(seen.replica(), seen.record());
    } else if (sighting instanceof Sighting.Replied seen) {
      replied(seen.message());
    } else if (sighting instanceof Sighting.Issued seen) {
      issued(seen);
    } else if (sighting instanceof Sighting.Invoked seen) {
      invoked(seen.client(), seen.call());
    } else if (sighting instanceof Sighting.Returned seen) {
      calls.remove(seen.call());
    } else if (sighting instanceof Sighting.Unknown seen) {
      calls.remove(seen.call());
    } else if (sighting instanceof Sighting.Changing seen) {
      change =
          seen.isDone() ? null : new Task("the managers' change", clock.now(), STEPS_OF_A_CALL);
    }
  }

  private void issued(Sighting.Issued seen) {
    if (seen.correct() && clock.isCalm() && seen.request().kind() != Request.Kind.UNORDERED) {
      Set<Digest> earlier = new HashSet<>();
      requests.forEach((digest, wait) -> {
        if (wait.request.client().equals(seen.client())) {
          earlier.add(digest);
        }
      });
      requests.put(seen.request().digest(), new RequestWait(seen.request(), clock.now(), earlier));
    }
  }

  /** The client's window may make it wait for all its earlier calls. */
  private void invoked(ClientId client, long call) {
    int ahead = (int) calls.values().stream().filter(each -> each.client().equals(client)).count();
    calls.put(
        call, new Call(client, new Task("call " + call, clock.now(), ahead + STEPS_OF_A_CALL)));
  }

  private void replied(Message.ToClient message) {
    if (message instanceof Message.Reply reply && reply.outcome() != Outcome.BUSY) {
      requests.remove(reply.requestDigest());
    }
  }

  private void persisting(int replica, Record record) {
    if (record instanceof Record.Wrote wrote
        && wrote.instance() > delivered
        && wrote.regency() == clock.regency()) {
      long all = voters.merge(wrote.instance(), 1L << replica, (one, other) -> one | other);
      if (groups.at(wrote.instance()).hasOneCorrect(all)) {
        openSince.putIfAbsent(wrote.instance(), clock.now());
      }
    } else if (record instanceof Record.Decided decided && decided.batch().instance() > delivered) {
      delivered = decided.batch().instance();
      voters.headMap(delivered, true).clear();
      openSince.headMap(delivered, true).clear();
      progressAt = decided.bodies().isEmpty() ? progressAt : clock.now();
      Limits limits = groups.viewAt(delivered).limits();
      for (Request body : decided.bodies()) {
        requests.values().forEach(wait -> wait.onDelivered(body, limits));
      }
    }
  }

  private void polled(boolean isCalm) {
    if (!isCalm) {
      requests.clear();
      return;
    }
    for (RequestWait wait : requests.values()) {
      double allowed = wait.allowed();
      check(wait.request, wait.since, allowed);
      calls.values().stream()
          .filter(call -> call.client().equals(wait.request.client()))
          .forEach(call -> call.task().perStep = Math.max(call.task().perStep, allowed));
    }
    openSince.forEach((instance, since) ->
        check("instance " + instance, Math.max(since, progressAt), PER_INSTANCE + 1));
    double retransmissions = (double) RETRANSMISSIONS * around.retransmitCap() / clock.timeout();
    calls.values().forEach(call -> check(call.task(), retransmissions));
    if (change != null) {
      check(change, PER_INSTANCE * context.view().window());
    }
  }

  private void check(Task task, double more) {
    check(task.name, task.since, task.steps * task.perStep + more);
  }

  private void check(Object what, double since, double allowed) {
    if (clock.since(since) > allowed) {
      throw new Violation(
          "V6",
          "%s has waited for %.1f timeouts in regency %d, but may for %.1f"
              .formatted(what, clock.since(since), clock.regency(), allowed));
    }
  }
}
