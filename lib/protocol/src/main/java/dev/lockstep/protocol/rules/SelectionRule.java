package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.message.Testimony.Lock;
import dev.lockstep.protocol.message.Testimony.Open;
import dev.lockstep.protocol.message.Testimony.Written;
import dev.lockstep.protocol.view.InstanceQuorums;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which values a set of STOPDATA entries binds (docs/protocol.md, the synchronization phase; the
 * predicates are after Cachin's read and write epochs). Leader and receivers all compute it from
 * the same entries. Entries must be valid, of distinct senders; see {@link EntryRule}.
 */
public interface SelectionRule {
  SelectionRule STANDARD = new SelectionRule() {};

  /** What becomes of an instance. */
  enum Kind {
    DECIDED,
    BOUND,
    NOOP,
    FREE
  }

  /** {@code digest} is null for NOOP and FREE. */
  record Choice(Kind kind, Digest digest) {}

  /**
   * @param prefix all instances up to here are decided (m)
   * @param horizon highest instance that is decided or bound, or {@code prefix} (h)
   * @param choices for every instance in (prefix, prefix + W]
   */
  record Outcome(long prefix, long horizon, TreeMap<Long, Choice> choices) {}

  /** The regency of a lock; "no lock" lies below every regency (T1). */
  default long time(Lock lock) {
    return lock.regency();
  }

  /** The decided prefix is the highest that any entry proves, never the leader's choice (T2). */
  default long prefix(List<Testimony> entries) {
    return entries.stream().mapToLong(Testimony::lastDelivered).max().orElse(0);
  }

  /** No correct replica in a vote quorum voted above this, so nothing above is bound (P2). */
  default long rangeEnd(long prefix, int window) {
    return prefix + window;
  }

  /**
   * Whether a value was written by a correct replica at {@code regency} or later: at least one
   * correct sender lists it. Counts replicas, never weights.
   */
  default boolean isCertified(List<Row> rows, QuorumSystem quorums, long regency, Digest digest) {
    long members = 0;
    for (Row row : rows) {
      // A lock shows a WRITE quorum, so it counts as well (RULES 23).
      boolean listed = row.lock.regency() >= regency && row.lock.digest().equals(digest);
      for (Written written : row.writeSet) {
        listed |= written.regency() >= regency && written.digest().equals(digest);
      }
      if (listed) {
        members |= row.member;
      }
    }
    return quorums.hasOneCorrect(members);
  }

  /** What one entry says of one instance; an instance that it does not list was never voted on. */
  record Row(long member, Lock lock, List<Written> writeSet) {}

  /**
   * The sender's bit if its entry says something about the instances of the view, or 0: it is a
   * member, and had delivered the change that made the view. Before, it cannot have voted there;
   * but it may have lost its votes since, and only the older view knows (trace F30).
   */
  default long speaker(Testimony entry, QuorumSystem quorums) {
    View view = quorums.view();
    return entry.lastDelivered() >= view.firstInstance() - view.window()
        ? quorums.bit(entry.replica())
        : 0;
  }

  /**
   * Whether the replica orders any instance that a SYNC with this prefix settles. An entry of
   * another one, a learner or somebody who was removed, makes the SYNC invalid.
   */
  default boolean hasSay(int replica, long prefix, InstanceQuorums views) {
    QuorumSystem first = views.quorums(prefix + 1);
    return first.contains(replica)
        || views.quorums(prefix + first.view().window()).contains(replica);
  }

  /** Whether the entries are enough for the instances that these quorums are of. */
  default boolean isQuorum(List<Testimony> entries, QuorumSystem quorums) {
    long speakers = 0;
    for (Testimony entry : entries) {
      speakers |= speaker(entry, quorums);
    }
    return quorums.isVoteQuorum(speakers);
  }

  /**
   * Returns null while the entries are not sound: then more are needed.
   *
   * @param views known for all instances up to W above the highest that an entry calls delivered
   */
  default Outcome evaluate(List<Testimony> entries, InstanceQuorums views) {
    long prefix = prefix(entries);
    QuorumSystem quorums = views.quorums(prefix + 1);
    if (!isQuorum(entries, quorums)) {
      return null;
    }

    int window = quorums.view().window();
    long horizon = prefix;
    TreeMap<Long, Choice> choices = new TreeMap<>();
    for (long t = prefix + 1; t <= rangeEnd(prefix, window); t++) {
      // One pending view may begin within the range, and needs a quorum of its own (trace F3).
      QuorumSystem before = quorums;
      quorums = views.quorums(t);
      if (quorums != before && !isQuorum(entries, quorums)) {
        return null;
      }
      Choice choice = choose(t, entries, quorums);
      if (choice == null) {
        return null;
      }
      choices.put(t, choice);
      if (choice.kind != Kind.FREE) {
        horizon = t;
      }
    }
    // An unbound instance below a bound one would stay open for ever.
    Choice noop = new Choice(Kind.NOOP, null);
    for (long t = prefix + 1; t < horizon; t++) {
      if (choices.get(t).kind == Kind.FREE) {
        choices.put(t, noop);
      }
    }
    return new Outcome(prefix, horizon, choices);
  }

  /**
   * The choice for one instance above the prefix, or null when the entries do not settle it. Only
   * members of the instance's view voted there (RULES 33).
   */
  default Choice choose(long instance, List<Testimony> entries, QuorumSystem quorums) {
    List<Row> rows = new ArrayList<>(entries.size());
    for (Testimony entry : entries) {
      Lock lock = Lock.NONE;
      List<Written> writeSet = List.of();
      for (Open open : entry.open()) {
        if (open.instance() == instance) {
          if (open.decided() != null) {
            return new Choice(Kind.DECIDED, open.decided());
          }
          lock = open.lock();
          writeSet = open.writeSet();
        }
      }
      long member = speaker(entry, quorums);
      if (member != 0) {
        rows.add(new Row(member, lock, writeSet));
      }
    }
    return quorums.view().byzantine() ? chooseByzantine(rows, quorums) : chooseCrash(rows);
  }

  private Choice chooseByzantine(List<Row> rows, QuorumSystem quorums) {
    Lock best = null;
    for (Row candidate : rows) {
      Lock lock = candidate.lock;
      if (lock.isNone() || (best != null && best.regency() >= lock.regency())) {
        continue;
      }
      long supporters = 0;
      for (Row row : rows) {
        if (time(row.lock) < time(lock) || row.lock.equals(lock)) {
          supporters |= row.member;
        }
      }
      if (quorums.isVoteQuorum(supporters)
          && isCertified(rows, quorums, lock.regency(), lock.digest())) {
        best = lock;
      }
    }
    long unlocked = 0;
    for (Row row : rows) {
      if (time(row.lock) == time(Lock.NONE)) {
        unlocked |= row.member;
      }
    }
    if (best == null && !quorums.isVoteQuorum(unlocked)) {
      return null;
    }
    Written written = quorums.view().hasFastPath() ? lastWrittenOrNull(rows, quorums) : null;
    if (written != null && outranks(written.regency(), best == null ? -1 : best.regency())) {
      return new Choice(Kind.BOUND, written.digest());
    }
    return best == null ? new Choice(Kind.FREE, null) : new Choice(Kind.BOUND, best.digest());
  }

  /**
   * Whether a value that a correct replica wrote takes the place of the bound one (RULES 66). A
   * faulty leader can have two values written in one regency, so a tie goes to the lock.
   *
   * @param lockRegency of the bound value; -1 if a quorum has no lock
   */
  default boolean outranks(long writtenRegency, long lockRegency) {
    return writtenRegency > lockRegency;
  }

  /**
   * The value that f+1 rows list with the highest regency, and that regency. Of several, it is the
   * one with the lowest digest.
   */
  private static Written lastWrittenOrNull(List<Row> rows, QuorumSystem quorums) {
    record Listed(long regency, Digest digest, long member) {}
    List<Listed> listed = new ArrayList<>();
    for (Row row : rows) {
      if (!row.lock.isNone()) {
        listed.add(new Listed(row.lock.regency(), row.lock.digest(), row.member));
      }
      row.writeSet.forEach(
          each -> listed.add(new Listed(each.regency(), each.digest(), row.member)));
    }
    listed.sort(Comparator.comparingLong(Listed::regency).reversed().thenComparing(Listed::digest));
    Map<Digest, Long> members = new TreeMap<>();
    for (Listed each : listed) {
      if (quorums.hasOneCorrect(members.merge(each.digest, each.member, (a, b) -> a | b))) {
        return new Written(each.regency, each.digest);
      }
    }
    return null;
  }

  /** Crash mode: nobody lies, so the highest accepted value of any majority is it (RULES 4). */
  private Choice chooseCrash(List<Row> rows) {
    Lock best = Lock.NONE;
    for (Row row : rows) {
      if (row.lock.regency() > best.regency()) {
        best = row.lock;
      }
    }
    return best.isNone() ? new Choice(Kind.FREE, null) : new Choice(Kind.BOUND, best.digest());
  }

  /**
   * Whether a SYNC with this prefix settles only instances of views that are over. Their keys may
   * be in any hands by now, so its signatures do not show that its regency exists (trace F41).
   */
  default boolean isOfPastViews(long prefix, View certified) {
    return prefix < certified.firstInstance() - certified.window();
  }
}
