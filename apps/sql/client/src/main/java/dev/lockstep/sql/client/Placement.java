package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionMessage.Prepare;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Rewind;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SessionMessage.Work;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replicas hold one transaction, and takes it from the others. After its first effect
 * it cannot move. One thread at a time.
 */
@NullMarked
final class Placement {
  /** Of a transaction that has lost its locks or its snapshot. */
  private static final SqlFailure LOST =
      new SqlFailure(
          "40001",
          SqlFailure.ENDED_BY_GROUP,
          "the transaction was rolled back, because the replicas that ran it have changed or have lost it; run it again");

  /** How often a replica may fail to do a request, for reasons that a correct one can have. */
  private static final int EXCUSES_MAX = 6;

  private static final int DOUBLINGS_MAX = 10;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** How long a replica may take to free locks. */
  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Route route;
  private final Header header;
  private final Journal journal;
  private final Conversation conversation;
  private final Set<Integer> holders = new HashSet<>();

  /** Where the holders stand that have only repeated the transaction. */
  private final Map<Integer, Position> witnesses = new HashMap<>();

  private final Set<Integer> shunned = new HashSet<>();
  private final Set<Integer> gone = new HashSet<>();
  private final Map<Integer, Integer> excuses = new HashMap<>();
  private int doublings;
  private final long begunNanos = System.nanoTime();
  private boolean isOver;

  Placement(Route route, Header header, Journal journal, Conversation conversation) {
    this.route = route;
    this.header = header;
    this.journal = journal;
    this.conversation = conversation;
  }

  int size() {
    return route.client().faults() + 1;
  }

  /**
   * How long a replica may be silent. A statement that takes long is no fault, so each next replica
   * gets twice as long.
   */
  long patienceNanos() {
    return TimeUnit.MILLISECONDS.toNanos(route.client().settings().operationPatienceMillis())
        << Math.min(doublings, DOUBLINGS_MAX);
  }

  /** The replicas that may still take part, in their order. There are at least f+1. */
  List<Integer> candidates(long deadline) throws SQLException {
    while (true) {
      conversation.check(deadline);
      List<Integer> candidates = new ArrayList<>(route.client().committee().candidates());
      candidates.removeIf(replica -> gone.contains(replica) || shunned.contains(replica));
      if (candidates.size() >= size()) {
        return candidates;
      } else if (route.client().all().stream().filter(replica -> !gone.contains(replica)).count()
              < size()
          || (!gone.isEmpty() && shunned.isEmpty())) {
        throw SqlErrors.exception(LOST);
      }
      shunned.clear();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /**
   * The first f+1 of them. It throws if the transaction has effects of others. No other replica
   * keeps the transaction's locks.
   */
  List<Integer> members(long deadline) throws SQLException {
    List<Integer> members = candidates(deadline).subList(0, size());
    moveTo(members);
    return members;
  }

  private void keepOnly(Collection<Integer> members) {
    List<Integer> others = holders.stream().filter(replica -> !members.contains(replica)).toList();
    if (!others.isEmpty()) {
      others.forEach(holders::remove);
      conversation.send(others, Position.START, new Rewind(true));
    }
  }

  /** Does without a replica that is silent, or says what no correct one says. */
  void shun(int replica) {
    shunned.add(replica);
    excuses.remove(replica);
    doublings++;
    route.client().committee().suspect(replica);
  }

  /** Counts against a replica that it has not got on with a statement. */
  void excuse(int replica) {
    if (excuses.merge(replica, 1, Integer::sum) > EXCUSES_MAX) {
      shun(replica);
    }
  }

  /** A statement is done, or the group has shown that the excuses were true. */
  void forgive() {
    shunned.clear();

    excuses.clear();
  }

  List<Integer> holders() {
    return List.copyOf(holders);
  }

  int send(List<Integer> replicas, Work work) {
    holders.addAll(replicas);
    Position own = journal.position();
    return conversation.send(
        replicas.stream()
            .collect(Collectors.groupingBy(replica -> witnesses.getOrDefault(replica, own))),
        work);
  }

  /**
   * Whether a reply is about the work. If not, this removes the cause, so that the work can be sent
   * again.
   */
  boolean isAnswer(int replica, @Nullable Reply reply, long deadline) throws SQLException {
    if (reply == null) {
      conversation.check(deadline);
      shun(replica);
    } else if (reply.state() == State.DONE || reply.state() == State.BLOCKED) {
      return true;
    } else if ((reply.state() == State.LOST || reply.state() == State.GONE)
        && journal.count() > 0) {
      throw lostAt(replica);
    } else if (reply.state() == State.GONE) {
      gone.add(replica);
    } else {
      excuse(replica);
    }
    return false;
  }

  /** The failure of a transaction whose effects a member lacks. */
  SQLException lostAt(int member) {
    if (journal.members().contains(member)) {
      route.client().committee().noteLoss(member, begunNanos);
    }
    return SqlErrors.exception(LOST);
  }

  /** The members' endorsements. It throws unless they all still have the transaction's locks. */
  Map<Integer, Endorsement> prepare(long deadline) throws SQLException {
    List<Integer> members = journal.members();
    send(members, new Prepare());
    long until = Math.min(deadline, System.nanoTime() + patienceNanos());
    Map<Integer, Endorsement> endorsements = new HashMap<>();
    for (int member : members) {
      Reply reply = conversation.await(member, until);
      if (reply == null || reply.state() != State.DONE) {
        conversation.check(deadline);
        throw lostAt(member);
      }
      endorsements.put(member, reply.endorsement());
    }
    members.forEach(route.client().committee()::noteKept);
    return endorsements;
  }

  /**
   * Has a replica outside the committee repeat the transaction's statements, so that it can say
   * which member is right about the next. Returns whether it has. Its effects are never committed.
   */
  boolean addWitness(int replica, long version, long deadline) throws SQLException {
    List<Call> calls = journal.calls();
    if (calls == null) {
      return false;
    }
    Position position = Position.START;
    for (Call call : calls) {
      witnesses.put(replica, position);
      send(List.of(replica), new Run(Turn.CONFIRM, version, new byte[0], call));
      Reply reply =
          conversation.await(replica, Math.min(deadline, System.nanoTime() + 4 * patienceNanos()));
      if (reply == null || !(reply.result() instanceof StepResult.Wrote wrote)) {
        conversation.check(deadline);
        return false;
      }
      position =
          new Position(
              position.count() + 1,
              Certificate.link(position.digest(), wrote.rows()),
              call.index(),
              List.of());
    }
    witnesses.put(replica, position);
    return true;
  }

  /** The transaction goes on with these replicas, if they have run all its effects. */
  void moveTo(Collection<Integer> members) throws SQLException {
    if (!members.containsAll(journal.members())) {
      throw SqlErrors.exception(LOST);
    }
    keepOnly(members);
    witnesses.clear();
  }

  /**
   * Undoes all that the journal lacks. It waits briefly, so that whoever hears of that finds the
   * locks free.
   */
  void rewind() {
    if (journal.count() > 0) {
      keepOnly(journal.members());
    }
    witnesses.clear();
    release(journal.position(), new Rewind(false));
  }

  /** Ends the transaction on all replicas. */
  void end(boolean mayCommit) {
    if (isOver) {
      return;
    }

    List<Integer> unawaited = new ArrayList<>(header.isPinned() ? route.client().all() : holders);
    if (journal.count() > 0 && !mayCommit) {
      unawaited.removeAll(holders);
      release(Position.START, new End(false));
    }
    conversation.sendUnanswered(unawaited, Position.START, new End(mayCommit));
    forget();
  }

  /** The order has ended it. */
  void forget() {
    isOver = true;
    conversation.close();
  }

  private void release(Position position, Work work) {
    List<Integer> replicas = List.copyOf(holders);
    conversation.cancel(false);
    conversation.send(replicas, position, work);
    long until = System.nanoTime() + RELEASE_NANOS;
    try {
      for (int replica : replicas) {
        conversation.awaitAny(
            List.of(replica), shunned.contains(replica) ? System.nanoTime() : until);
      }
    } catch (SQLException e) {
      // The thread is interrupted, and the replicas free the locks all the same.
    }
  }
}
