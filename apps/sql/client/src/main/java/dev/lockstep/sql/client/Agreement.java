package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Rewind;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link Call} until f+1 replicas have come to the same. The master runs it first, and
 * waits for its locks. The other members then confirm it. If a commit comes between, they differ,
 * and all of them undo it and run it again: the program has seen nothing yet.
 */
@NullMarked
final class Agreement {
  /** After so many differences, the replicas begin at one point of the order. */
  private static final int RACES_BEFORE_PIN = 2;

  /** Statements that skip locked rows differ by chance for longer than others. */
  private static final long SKIPPING_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * How often another member may find no lock in the way while the master is silent, and while it
   * says that it waits.
   */
  private static final int PROBES = 2;

  private static final int PROBES_WHILE_WAITING = 12;

  /** How often in a row the master may claim a lock that is in its way at a pin. */
  private static final int CLAIMS_MAX = 4;

  private static final Set<String> LOCK_FAILURES = Set.of("55P03", "40P01");
  private static final Set<String> LIMIT_CLASSES = Set.of("53", "54");
  private static final byte[] UNKNOWN = new byte[0];

  /**
   * What a call has come to.
   *
   * @param endorsements by member, valid if the call was the last; none if it is only the master's
   *     request or conflict
   */
  record Agreed(Reply reply, Map<Integer, Endorsement> endorsements) {}

  private final Route route;
  private final Header header;
  private final Placement placement;
  private final Conversation conversation;
  private final Call call;
  private final long deadline;

  /** How long the master took, with its waits for locks. */
  private long leadNanos;

  private int differences;
  private long firstDifferenceNanos;
  private int standstills;
  private int claims;
  private boolean skips;
  private @Nullable List<Integer> lastWinners;

  Agreement(
      Route route,
      Header header,
      Placement placement,
      Conversation conversation,
      Call call,
      long deadline) {
    this.route = route;
    this.header = header;
    this.placement = placement;
    this.conversation = conversation;
    this.call = call;
    this.deadline = deadline;
  }

  /**
   * Reaches it.
   *
   * @param version that covers all commits which the statement must see, or -1 to find that out
   * @param takesConflict whether the caller begins anew after a conflict, which then needs no
   *     confirmation
   */
  Agreed reach(long version, boolean takesConflict) throws SQLException {
    long floor = version;
    long known = version;
    List<Integer> covered = List.of();
    placement.forgive();
    while (true) {
      List<Integer> members = placement.members(deadline);
      if (version < 0 && !members.equals(covered)) {
        covered = members;
        floor = route.client().committee().floor(members, route.group(), deadline);
        known = floor;
      }
      int master = members.get(0);
      long since = System.nanoTime();
      Reply lead = leadOrNull(members, floor);
      if (lead == null && conversation.isWaiting(master) && conversation.isAwaited(master)) {
        // It may wait behind a statement that waits itself, and which only it has.
        Agreed first = togetherOrNull(members, members, floor);
        if (first != null) {
          return first;
        }
      }
      leadNanos = System.nanoTime() - since;
      if (lead != null && lead.state() == State.AGAIN && !header.isPinned()) {
        // The order tells whether the master's excuse is true.
        long ordered =
            route
                .client()
                .committee()
                .pin(route.group(), 0, SqlCommand.Pin.NOTHING, deadline)
                .version();
        if (ordered < known) {
          placement.forgive();
          route.client().committee().noteBadReport();
        }
        known = ordered;
        floor = ordered;
      }
      if (!placement.isAnswer(master, lead, deadline) || lead == null) {
        continue;
      } else if (!isPossible(lead)
          || (lead.result().failureOrNull() == null && lead.answer().version() < floor)) {
        placement.shun(master);
        continue;
      }
      SqlFailure failure = lead.result().failureOrNull();
      if (lead.asks() || (takesConflict && failure != null && failure.isConflict())) {
        return new Agreed(lead, Map.of());
      }
      skips |= lead.notes().has(Notes.Flag.SKIPS);
      Agreed agreed = confirmedOrNull(members, lead, Math.max(floor, lead.answer().version()));
      if (agreed != null) {
        return agreed;
      }
    }
  }

  private boolean isPossible(Reply reply) {
    return reply.state() == State.DONE
        && (!reply.notes().question().isEmpty()
            || MasterAnswers.isPossible(reply.result(), call.step()));
  }

  /**
   * A master that waits for a lock is silent too. Another member has the same locks, so it can tell
   * whether one is in the way.
   */
  private @Nullable Reply leadOrNull(List<Integer> members, long floor) throws SQLException {
    int master = members.get(0);
    placement.send(List.of(master), new Run(Turn.LEAD, floor, UNKNOWN, call));
    for (int free = 0; free < (conversation.isWaiting(master) ? PROBES_WHILE_WAITING : PROBES); ) {
      Reply reply =
          conversation.await(
              master, Math.min(deadline, System.nanoTime() + placement.patienceNanos() / PROBES));
      if (reply != null || !conversation.isAwaited(master)) {
        return conversation.replyOf(master);
      }
      conversation.check(deadline);
      free = members.size() > 1 && isFreeAt(members.get(1), master, floor) ? free + 1 : 0;
    }
    return conversation.replyOf(master);
  }

  private boolean isFreeAt(int member, int master, long floor) throws SQLException {
    placement.send(List.of(member), new Run(Turn.PROBE, floor, UNKNOWN, call));
    conversation.awaitAny(List.of(member, master), deadline);
    Reply reply = conversation.replyOf(member);
    placement.send(List.of(member), new Rewind(false));
    if (reply != null && reply.state() == State.LOST) {
      throw placement.lostAt(member);
    }
    return reply != null && reply.state() != State.BLOCKED;
  }

  private @Nullable Agreed confirmedOrNull(List<Integer> members, Reply lead, long version)
      throws SQLException {
    SqlFailure failure = lead.result().failureOrNull();
    boolean metLock = failure != null && LOCK_FAILURES.contains(failure.sqlState());
    List<Integer> others = members.subList(1, members.size());
    byte[] hash = others.isEmpty() ? UNKNOWN : lead.hash();
    placement.send(others, new Run(metLock ? Turn.PROBE : Turn.CONFIRM, version, hash, call));
    Map<Integer, Endorsement> endorsements =
        new HashMap<>(Map.of(members.get(0), lead.endorsement()));
    long until = Math.min(deadline, System.nanoTime() + placement.patienceNanos() + 2 * leadNanos);
    for (int member : others) {
      Reply reply = conversation.await(member, until);

      if (!placement.isAnswer(member, reply, deadline) || reply == null) {
        return null;
      } else if (!(metLock && reply.state() == State.BLOCKED) && !isSame(lead, hash, reply)) {
        return afterDifferenceOrNull(members, version, reply.state() == State.BLOCKED);
      }
      endorsements.put(member, reply.endorsement());
    }
    return new Agreed(lead, endorsements);
  }

  /** A failure leaves no effect, so its version does not matter. */
  private static boolean isSame(Reply lead, byte[] hash, Reply other) {
    return lead.result().failureOrNull() == null
        ? Arrays.equals(hash, other.hash())
        : other.state() == State.DONE
            && Arrays.equals(ResultHash.of(lead.result()), ResultHash.of(other.result()))
            && lead.notes().equals(other.notes());
  }

  /**
   * @param isClaimed whether the master has passed a lock that another member has met
   */
  private @Nullable Agreed afterDifferenceOrNull(
      List<Integer> members, long version, boolean isClaimed) throws SQLException {
    placement.send(placement.holders(), new Rewind(false));
    firstDifferenceNanos = differences++ == 0 ? System.nanoTime() : firstDifferenceNanos;
    long nanos = System.nanoTime() - firstDifferenceNanos;
    if (differences >= RACES_BEFORE_PIN) {
      boolean asksAll =
          (standstills >= RACES_BEFORE_PIN && (!skips || nanos > SKIPPING_NANOS))
              || nanos > placement.patienceNanos();
      Agreed agreed =
          togetherOrNull(asksAll ? placement.candidates(deadline) : members, members, version);
      if (agreed != null) {
        return agreed;
      }
      // A master that hides a deadlock would keep it up, since no other replica knows who waits.
      Reply own = conversation.replyOf(members.getFirst());
      claims = isClaimed && own != null && own.state() == State.BLOCKED ? claims + 1 : 0;
      if (claims >= CLAIMS_MAX && nanos > placement.patienceNanos()) {
        claims = 0;
        placement.shun(members.getFirst());
      }
      placement.send(placement.holders(), new Rewind(false));
    }
    LockSupport.parkNanos(
        ThreadLocalRandom.current().nextLong(Math.min(PAUSE_NANOS_MAX, nanos / 4) + 1));
    return null;
  }

  /**
   * Runs it on one state of the database. Correct replicas then differ only by their locks, or by
   * the physical order of rows.
   */
  private @Nullable Agreed togetherOrNull(List<Integer> asked, List<Integer> members, long version)
      throws SQLException {
    List<Integer> ready = new ArrayList<>();
    for (int replica : asked) {
      if (members.contains(replica) || placement.addWitness(replica, version, deadline)) {
        ready.add(replica);
      }
    }
    if (asked.size() > members.size()
        && ready.size() == members.size()
        && standstills >= RACES_BEFORE_PIN) {
      // Nobody can say who is right, so another committee tries.
      placement.shun(members.getFirst());
      return null;
    }
    int attempt =
        placement.send(
            ready, new Run(header.isPinned() ? Turn.PROBE : Turn.TOGETHER, version, UNKNOWN, call));
    if (!header.isPinned()) {
      route.client().committee().pin(route.group(), header.transaction(), attempt, deadline);
    }
    Map<ByteBuffer, List<Integer>> groups = new LinkedHashMap<>();
    int undecided = 0;
    long until = Math.min(deadline, System.nanoTime() + placement.patienceNanos() + 2 * leadNanos);
    for (int replica : ready) {
      Reply reply = conversation.await(replica, until);
      SqlFailure failure = reply == null ? null : reply.result().failureOrNull();
      if (reply == null
          || !isPossible(reply)
          || (failure != null && LOCK_FAILURES.contains(failure.sqlState()))) {
        undecided++;
      } else {
        groups
            .computeIfAbsent(ByteBuffer.wrap(reply.hash()), hash -> new ArrayList<>())
            .add(replica);
      }
    }
    conversation.check(deadline);
    if (undecided >= Math.min(placement.size(), ready.size() - placement.size() + 1)) {
      standstills = 0;
      lastWinners = null;
      return null;
    }
    standstills++;
    List<Integer> winners =
        groups.values().stream()
            .filter(group -> group.size() >= placement.size())
            .findFirst()
            .orElse(List.of());
    return winners.containsAll(members) || (ready.size() > members.size() && isRepeated(winners))
        ? outcome(winners, members)
        : null;
  }

  /** Only the same outcome twice in a row rules out a race. */
  private boolean isRepeated(List<Integer> winners) {
    boolean isRepeated = winners.equals(lastWinners);
    lastWinners = winners;
    return isRepeated;
  }

  /** Correct replicas run out of room at different times, so that is no sign of a lie. */
  private boolean hasMetLimit(int replica) {
    Reply reply = conversation.replyOf(replica);
    SqlFailure failure = reply == null ? null : reply.result().failureOrNull();
    return failure != null && LIMIT_CLASSES.stream().anyMatch(failure.sqlState()::startsWith);
  }

  private Agreed outcome(List<Integer> winners, List<Integer> members) throws SQLException {
    if (winners.isEmpty()) {
      throw SqlErrors.differentEverywhere();
    }
    for (int member : members) {
      if (winners.contains(member) || hasMetLimit(winners.getFirst())) {
        continue;
      }
      if (!hasMetLimit(member)) {
        route
            .client()
            .onDissent(
                "a statement had another result at replica " + member + " than at " + winners);
      }
      placement.shun(member);
    }
    Map<Integer, Endorsement> endorsements = new HashMap<>();
    for (int winner : winners.subList(0, placement.size())) {
      endorsements.put(winner, Objects.requireNonNull(conversation.replyOf(winner)).endorsement());
    }
    Agreed agreed =
        new Agreed(Objects.requireNonNull(conversation.replyOf(winners.get(0))), endorsements);
    placement.moveTo(endorsements.keySet());
    return agreed;
  }
}
