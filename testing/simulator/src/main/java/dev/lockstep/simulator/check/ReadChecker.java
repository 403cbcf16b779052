package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * I19: a correct replica answers a read from a state of the common log, which holds everything that
 * the replica had delivered or locked when the read arrived. Only a later regency can free a lock,
 * and never one whose value a quorum may have accepted. On the fast path a WRITE counts as a lock.
 *
 * <p>A client would see a stale or uncommitted answer only if a quorum gave it, which is rare.
 */
@NullMarked
final class ReadChecker implements Observer {
  private record Lock(long instance, long regency) {}

  private record Arrival(long delivered, List<Lock> locks, List<Sighting.ReadServed> served) {}

  private static final class Known {
    /** By instance: the regency of the lock. */
    final TreeMap<Long, Long> locks = new TreeMap<>();

    /** The first arrival of each read. */
    final Map<Digest, Arrival> reads = new HashMap<>();

    long delivered;
    long promised;
  }

  private record Ballot(long instance, long regency, Digest digest) {}

  private final Groups groups;
  private final Map<Ballot, Long> accepters = new HashMap<>();
  private final Map<Ballot, Long> writers = new HashMap<>();
  private final Map<Integer, Known> replicas = new HashMap<>();
  private final Map<Long, Digest> states = new HashMap<>();

  /**
   * By instance: the lowest regency that may have decided it, and the highest whose lock a read
   * passed.
   */
  private final Map<Long, Long> decidedIn = new HashMap<>();

  private final Map<Long, Long> passedIn = new HashMap<>();

  ReadChecker(CheckContext context) {
    groups = new Groups(context);
  }

  @Override
  public void saw(long now, Sighting sighting) {
    groups.saw(sighting);
    if (sighting instanceof Sighting.Started seen) {
      replicas.remove(seen.replica());
      Checkpoint checkpoint = seen.state().checkpoint();
      of(seen.replica()).delivered = checkpoint == null ? 0 : checkpoint.instance();
    } else if (sighting instanceof Sighting.Proved seen) {
      delivered(of(seen.replica()), seen.instance());
    } else if (sighting instanceof Sighting.Delivered seen) {
      delivered(of(seen.replica()), seen.delivery().instance());
    } else if (sighting instanceof Sighting.Executed seen) {
      states.putIfAbsent(seen.instance(), seen.stateHash());
    } else if (sighting instanceof Sighting.Persisting seen) {
      persisting(of(seen.replica()), seen.record());
    } else if (sighting instanceof Sighting.Sent seen
        && seen.message() instanceof Message.Accept accept) {
      accepted(seen.from(), new Ballot(accept.instance(), accept.regency(), accept.digest()));
    } else if (sighting instanceof Sighting.Sent seen
        && seen.message() instanceof Message.Write write) {
      wrote(seen.from(), new Ballot(write.instance(), write.regency(), write.digest()));
    } else if (sighting instanceof Sighting.ReadArrived seen) {
      arrived(of(seen.replica()), seen.request());
    } else if (sighting instanceof Sighting.ReadServed seen) {
      Arrival arrival = of(seen.replica()).reads.get(seen.request());
      Objects.requireNonNull(arrival).served().add(seen);
    } else if (sighting instanceof Sighting.Replied seen
        && seen.message() instanceof Message.Reply reply
        && reply.outcome() == Outcome.EXECUTED) {
      replied(seen.replica(), reply);
    }
  }

  private Known of(int replica) {
    return replicas.computeIfAbsent(replica, any -> new Known());
  }

  private static void delivered(Known known, long instance) {
    known.delivered = instance;
    known.locks.headMap(instance, true).clear();
  }

  private void persisting(Known known, Record record) {
    if (record instanceof Record.Locked lock) {
      known.locks.put(lock.instance(), lock.regency());
    } else if (record instanceof Record.Wrote wrote
        && (!groups.isByzantineMode() || groups.viewAt(wrote.instance()).hasFastPath())) {
      known.locks.put(wrote.instance(), wrote.regency());
    } else if (record instanceof Record.Promised promise) {
      known.promised = Math.max(known.promised, promise.regency());
    } else if (record instanceof Record.Decided decided) {
      mayBeDecided(decided.batch().instance(), decided.certificate().regency());
    }
  }

  private void accepted(int replica, Ballot ballot) {
    Group group = groups.at(ballot.instance());
    long all = accepters.merge(ballot, group.bit(replica), (one, other) -> one | other);
    if (group.isVoteQuorumWithByzantine(all)) {
      mayBeDecided(ballot.instance(), ballot.regency());
    }
  }

  private void wrote(int replica, Ballot ballot) {
    Group group = groups.at(ballot.instance());
    if (group.decidesFast(writers.merge(ballot, group.bit(replica), (one, other) -> one | other))) {
      mayBeDecided(ballot.instance(), ballot.regency());
    }
  }

  private void mayBeDecided(long instance, long regency) {
    decidedIn.merge(instance, regency, Math::min);
    checkFreed(instance);
  }

  private static void arrived(Known known, Digest read) {
    List<Lock> locks = new ArrayList<>();
    known.locks.forEach((instance, regency) -> locks.add(new Lock(instance, regency)));
    known.reads.putIfAbsent(read, new Arrival(known.delivered, locks, new ArrayList<>()));
  }

  /** A read may have run several times. The newest state that explains the answer counts. */
  private void replied(int replica, Message.Reply reply) {
    Known known = of(replica);
    Arrival arrival = known.reads.get(reply.requestDigest());
    if (arrival == null) {
      return;
    }
    long seen =
        arrival.served().stream()
            .filter(each -> each.result().equals(reply.resultDigest()))
            .filter(each -> each.instance() <= known.delivered)
            .filter(each ->
                each.stateHash().equals(states.getOrDefault(each.instance(), each.stateHash())))
            .mapToLong(Sighting.ReadServed::instance)
            .max()
            .orElseThrow(() -> violation(replica, "a state that it has not delivered"));
    if (seen < arrival.delivered()) {
      throw violation(replica, "instance " + seen + ", but had delivered " + arrival.delivered());
    }
    for (Lock lock : arrival.locks()) {
      if (lock.instance() > seen && lock.regency() >= known.promised) {
        throw violation(replica, "instance " + seen + ", but had locked " + lock.instance());
      } else if (lock.instance() > seen) {
        passedIn.merge(lock.instance(), lock.regency(), Math::max);
        checkFreed(lock.instance());
      }
    }
  }

  private void checkFreed(long instance) {
    if (decidedIn.getOrDefault(instance, Long.MAX_VALUE) <= passedIn.getOrDefault(instance, -1L)) {
      throw new Violation(
          "I19",
          "a read did not wait for a lock on instance " + instance + ", which may be decided");
    }
  }

  private static Violation violation(int replica, String from) {
    return new Violation("I19", "replica " + replica + " answers a read from " + from);
  }
}
