package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Violation;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * What one correct replica promised, recorded and sent, as far as its storage holds it: {@link
 * VoteChecker} judges by it what the replica sends. Records are judged here, since a vote that is
 * recorded will be sent, or reported as if it had been.
 */
final class VoteHistory {
  /** What is known at one instance and regency. Those of an instance are linked. */
  static final class Ballot {
    final long regency;
    final Ballot next;
    Digest wrote;
    Digest locked;
    Digest sentWrite;
    Digest sentAccept;

    /** The digest that most senders wrote, in correct runs the only one. */
    Digest received;

    long receivedFrom;

    /** Further digests, from Byzantine senders; rare. */
    Map<Digest, Long> others;

    Ballot(long regency, Ballot next) {
      this.regency = regency;
      this.next = next;
    }

    void receive(Digest digest, long bit) {
      if (received == null) {
        received = digest;
      }
      if (received.equals(digest)) {
        receivedFrom |= bit;
      } else {
        if (others == null) {
          others = new HashMap<>();
        }
        others.merge(digest, bit, (a, b) -> a | b);
      }
    }

    long writers(Digest digest) {
      if (digest.equals(received)) {
        return receivedFrom;
      }
      return others == null ? 0 : others.getOrDefault(digest, 0L);
    }
  }

  private record Pending(long ticket, Record record) {}

  private final int replica;
  private final long window;

  /** By instance, the one that was made last first. */
  final Map<Long, Ballot> ballots = new HashMap<>();

  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  long delivered;

  /** The last instance that its service got without a certificate. */
  long applied;

  /** Highest promise handed to storage, and highest confirmed. */
  long promised;

  long promisePersisted;

  /** Highest instance with a vote that was sent, for walking over them. */
  long highestVote;

  /** After a loss, until the mute record is persisted. */
  boolean lost;

  long muteUntil;

  /** Highest instance in the vote file at the restart, minus W. */
  long mustReach;

  VoteHistory(int replica, long window) {
    this.replica = replica;
    this.window = window;
  }

  Ballot ballotOrNew(long instance, long regency) {
    Ballot first = ballots.get(instance);
    for (Ballot b = first; b != null; b = b.next) {
      if (b.regency == regency) {
        return b;
      }
    }
    Ballot made = new Ballot(regency, first);
    ballots.put(instance, made);
    return made;
  }

  /** Whether the replica may vote on the instance: it is in its window. */
  boolean isOpen(long instance) {
    return instance > delivered && instance <= delivered + window;
  }

  // ---- storage

  void started(StartState start) {
    pending.clear();
    delivered = start.checkpoint() == null ? 0 : start.checkpoint().instance();
    mustReach = 0;
    applied = 0;
    if (start.kind() != StartState.Kind.INTACT) {
      forget();
      lost = start.kind() == StartState.Kind.LOST;
      return;
    }

    promised = 0;
    long highest = 0;
    for (Record record : start.records()) {
      apply(record);
      if (record instanceof Record.Wrote wrote) {
        highest = Math.max(highest, wrote.instance());
      } else if (record instanceof Record.Locked locked) {
        highest = Math.max(highest, locked.instance());
      }
    }
    promised = promisePersisted;
    mustReach = highest - window;
  }

  /** What was sent stays on the books: the limits after a loss exist to keep it unique. */
  private void forget() {
    for (Ballot first : ballots.values()) {
      for (Ballot b = first; b != null; b = b.next) {
        b.wrote = null;
        b.locked = null;
        b.received = null;
        b.receivedFrom = 0;
        b.others = null;
      }
    }
    promised = 0;
    promisePersisted = 0;
    muteUntil = 0;
  }

  void crashed() {
    pending.clear();
  }

  /** The record is handed to storage. */
  void persisting(long ticket, Record record) {
    pending.add(new Pending(ticket, record));
    if (record instanceof Record.Promised promise) {
      promised = Math.max(promised, promise.regency());
    } else if (record instanceof Record.Decided decided
        && decided.batch().instance() == delivered + 1
        && delivered < applied) {
      delivered++;
    } else if (record instanceof Record.Wrote wrote) {
      checkRecord(wrote.instance(), wrote.regency(), record);
    } else if (record instanceof Record.Locked locked) {
      checkRecord(locked.instance(), locked.regency(), record);
    }
  }

  /** A vote record is a vote already: it will be sent, or reported as if it had been. */
  private void checkRecord(long instance, long regency, Record record) {
    if (!isOpen(instance) || regency < promised) {
      throw new Violation(
          "I4",
          "replica "
              + replica
              + " votes outside its window or regency: delivered "
              + delivered
              + ", promised "
              + promised
              + ", "
              + record);
    }
  }

  /** Storage has confirmed the records up to the ticket. */
  void persisted(long ticket) {
    while (!pending.isEmpty() && pending.peek().ticket <= ticket) {
      apply(pending.poll().record);
    }
  }

  private void apply(Record record) {
    if (record instanceof Record.Wrote wrote) {
      Ballot ballot = ballotOrNew(wrote.instance(), wrote.regency());
      ballot.wrote = only("records a WRITE", wrote.batch().digest(), ballot.wrote, record);
    } else if (record instanceof Record.Locked locked) {
      Ballot ballot = ballotOrNew(locked.instance(), locked.regency());
      ballot.locked = only("records a lock", locked.digest(), ballot.locked, record);
    } else if (record instanceof Record.Promised promise) {
      promisePersisted = Math.max(promisePersisted, promise.regency());
    } else if (record instanceof Record.Muted muted) {
      lost = false;
      muteUntil = muted.muteUntil();
    }
  }

  /** A replica may say it again, but not something else. */
  Digest only(String what, Digest digest, Digest before, Object in) {
    if (before != null && !before.equals(digest)) {
      throw new Violation(
          "I4", "replica " + replica + " " + what + " after one for " + before + ": " + in);
    }
    return digest;
  }
}
