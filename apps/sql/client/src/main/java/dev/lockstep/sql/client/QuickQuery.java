package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.Standing;
import dev.lockstep.sql.message.StepResult;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tries a query that stands alone in one round trip: f+1 replicas execute it, and all say how far
 * they are. Equal results count if they include all acknowledged commits, and none that a later
 * statement could miss. One thread at a time, but for {@link #cancel}.
 */
@NullMarked
final class QuickQuery {
  /**
   * How much later than the first answer the others may come, beside the time that that one took.
   */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int INQUIRIES_MAX = 10;

  private final ReplicatedSqlClient client;
  private final Committee committee;
  private final Conversation conversation;
  private final Call call;

  QuickQuery(Route route, String schema, SqlStep step) {
    client = route.client();
    committee = client.committee();
    long id = client.newTransactionId();
    conversation =
        new Conversation(
            client,
            new Header(
                id,
                Isolation.REPEATABLE_READ,
                true,
                true,
                Header.NO_SNAPSHOT,
                ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
                id,
                0));
    call =
        new Call(schema, new SqlStep.Checked(step, 0, List.of()), 0, true, 0, Map.of(), Drawn.NONE);
  }

  /** Null if the query needs a transaction. */
  @Nullable StepResult resultOrNull(long deadline) throws SQLException {
    List<Integer> members = List.of();
    try {
      members = committee.candidates().stream().limit(client.faults() + 1).toList();
      return members.size() > client.faults() && !committee.isSlow()
          ? agreedOrNull(members, deadline)
          : null;
    } finally {
      conversation.sendUnanswered(
          members.stream().filter(conversation::isAwaited).toList(),
          Position.START,
          new End(false));
      conversation.close();
    }
  }

  private @Nullable StepResult agreedOrNull(List<Integer> members, long deadline)
      throws SQLException {
    long since = send(members, 0);
    List<Standing> reports = committee.reports(deadline);
    if (reports.isEmpty()) {
      committee.noteSlow();
      return null;
    }
    long floor = committee.covering(reports);
    List<Reply> replies = await(members, since, deadline);
    if (replies.stream().anyMatch(each -> each.answer().version() < floor)) {
      replies = await(members, send(members, floor), deadline);
    }
    if (replies.stream().anyMatch(each -> each.answer().version() < floor)
        || replies.stream()
                .map(each -> ByteBuffer.wrap(ResultHash.of(each.result())))
                .distinct()
                .count()
            != 1) {
      return null;
    }
    long seen =
        replies.stream()
            .mapToLong(each -> each.answer().version() + each.answer().index())
            .max()
            .orElseThrow();
    for (int inquiries = 0; !reports.isEmpty() && inquiries < INQUIRIES_MAX; inquiries++) {
      if (committee.settled(reports) >= seen) {
        return replies.get(0).result();
      }
      LockSupport.parkNanos(inquiries * PAUSE_NANOS);
      reports = committee.reports(deadline);
    }
    committee.noteSlow();
    return null;
  }

  private long send(List<Integer> members, long version) {
    conversation.send(members, Position.START, new Run(Turn.QUERY, version, new byte[0], call));
    return System.nanoTime();
  }

  /** The results of all members, or none. */
  private List<Reply> await(List<Integer> members, long since, long deadline) throws SQLException {
    while (true) {
      conversation.awaitAny(members, Math.min(deadline, System.nanoTime() + KEEP_NANOS));
      conversation.check(deadline);
      if (!members.stream().allMatch(conversation::isAwaited)) {
        break;
      }
      committee.keepAlive();
    }
    long until = Math.min(deadline, 2 * System.nanoTime() - since + PATIENCE_NANOS);
    List<Reply> replies = new ArrayList<>();
    for (int member : members) {
      Reply reply = conversation.await(member, until);
      conversation.check(deadline);
      if (reply == null || reply.state() == State.AGAIN) {
        committee.noteSlow();
      } else if (reply.state() == State.GONE) {
        client.noteNotPlain(call.step().statements().getFirst().sql());
      }
      if (reply == null
          || reply.state() != State.DONE
          || !(reply.result() instanceof StepResult.Done)) {
        return List.of();
      }
      replies.add(reply);
    }
    return replies;
  }

  void cancel() {
    conversation.cancel(true);
  }
}
