package dev.lockstep.sql.server;

import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.OuterTransaction;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The lease that gives one transaction the whole database, so that it can change the schema or
 * write more than one command holds. Each of its statements is ordered like a transaction of its
 * own, and commits into an {@link OuterTransaction}. Everybody else waits. Service thread only.
 */
@NullMarked
final class SchemaLease {
  static final SqlReply LOST =
      new SqlReply.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.LEASE_LOST,
              "the transaction was rolled back, because it kept others waiting or the group has changed; run it again"));

  /** Replicas keep its commands in memory, and in each checkpoint. */
  static final long BYTES_MAX = 64L << 20;

  /** How long others wait for a holder that says nothing, and for any holder. */
  static final long SILENCE_MICROS = 10_000_000;

  static final long WAIT_MICROS = 300_000_000;

  /** Those who wait ask often. Only so often does that change the state. */
  private static final long NOTICE_MICROS = 250_000;

  /**
   * A longer gap between commands may be a long statement of the holder, or a change of the leader.
   */
  private static final long GAP_MICROS_MAX = 1_000_000;

  private static final long TURN_MICROS_MAX = 30_000_000;
  private static final int SAVEPOINTS_MAX = 1000;

  private record Mark(int definitions, Sequences sequences, long version, int notifications) {}

  private final Database database;
  private final ReplicatedState state;
  private final ReplicatedState.Grant grant;
  private final OuterTransaction outer;

  /** Its beginning, and then its savepoints. */
  private final List<Mark> marks = new ArrayList<>();

  private final List<Notification> notifications = new ArrayList<>();
  private final List<Runnable> atCommit = new ArrayList<>();
  private ByteArrayOutputStream parts = new ByteArrayOutputStream();
  private long firstWaitMicros;
  private long lastWaitMicros;
  private long silentMicros;

  /** For the grant that the state has. */
  SchemaLease(Database database, ReplicatedState state) {
    this.database = database;
    this.state = state;
    grant = state.grant;
    database.sequences().forgetTaken();
    marks.add(mark());
    try {
      outer = database.engine().control().beginOuter();
    } catch (SQLException e) {
      throw new DatabaseBroken("no transaction can be begun", e);
    }
  }

  private Mark mark() {
    return new Mark(
        state.definitions().size(),
        database.sequences().copy(),
        state.version,
        notifications.size());
  }

  /** Those that it sends when it is committed. May be changed. */
  List<Notification> notifications() {
    return notifications;
  }

  void atCommit(Runnable action) {
    atCommit.add(action);
  }

  /** What its transaction has drawn from sequences. */
  Drawn drawn() {
    return database.sequences().drawnSince(marks.get(0).sequences);
  }

  boolean isHeldBy(TransactionKey key) {
    return grant.holder().equals(key);
  }

  /** Whether a command has to wait for the end of any lease. */
  static boolean holdsBack(SqlCommand command) {
    return command instanceof SqlCommand.Begin
        || command instanceof SqlCommand.BeginRead
        || command instanceof SqlCommand.ExecuteNow
        || command instanceof SqlCommand.Reserve
        || command instanceof SqlCommand.MoveSequences
        || command instanceof SqlCommand.Verify
        || command instanceof SqlCommand.Pin
        || command instanceof SqlCommand.Publish
        || command instanceof SqlCommand.Part
        || (command instanceof SqlCommand.Lease lease
            && lease.action() == SqlCommand.Lease.Action.TAKE);
  }

  /** The answer to such a command. Clients ask again for all but a read. */
  static SqlReply refusal(SqlCommand command) {
    return command instanceof SqlCommand.BeginRead
        ? new SqlReply.Failed(
            new SqlFailure(
                "40001",
                SqlFailure.LEASED,
                "another transaction is changing the schema; run it again"))
        : new SqlReply.Deferred();
  }

  /**
   * Whether the next grant must wait. One that is further off dates from before a correction of the
   * time.
   */
  static boolean isPausedAt(long nowMicros, long nextGrantMicros) {
    return nowMicros < nextGrantMicros
        && nextGrantMicros - nowMicros <= NOTICE_MICROS + TURN_MICROS_MAX;
  }

  boolean noticesWaiter(long nowMicros) {
    return Math.abs(nowMicros - lastWaitMicros) >= NOTICE_MICROS;
  }

  /** Notes that somebody waits; returns whether they have waited for long enough. */
  boolean expiresByWaiter(long nowMicros) {
    firstWaitMicros = isWanted() ? firstWaitMicros : nowMicros;
    silentMicros += Math.min(GAP_MICROS_MAX, Math.abs(nowMicros - lastWaitMicros));
    lastWaitMicros = nowMicros;
    return silentMicros >= SILENCE_MICROS || Math.abs(nowMicros - firstWaitMicros) >= WAIT_MICROS;
  }

  boolean isWanted() {
    return lastWaitMicros != 0;
  }

  /** Takes a command of the holder; returns the whole one that it carries, if it ends one. */
  byte[] hear(SqlCommand.Lease command) {
    silentMicros = 0;
    parts.writeBytes(command.bytes());
    if (command.action() != SqlCommand.Lease.Action.RUN) {
      return new byte[0];
    }
    byte[] whole = parts.toByteArray();
    parts = new ByteArrayOutputStream();
    return whole;
  }

  /** What {@link #hear} would return for a {@code RUN}. It changes nothing. */
  byte[] completedBy(SqlCommand.Lease run) {
    return ByteBuffer.allocate(parts.size() + run.bytes().length)
        .put(parts.toByteArray())
        .put(run.bytes())
        .array();
  }

  /**
   * Those with which a step that stands alone draws what it would at an index of the transaction.
   */
  Plan.Circumstances circumstances(int index) {
    Plan.Circumstances all = grant.circumstances();
    return new Plan.Circumstances(
        all.timestampMicros(), StepRunner.seed(StepRunner.seed(all.seed(), index), 0));
  }

  /** Sets, releases or returns to a savepoint. No inner transaction is open. */
  SqlReply savepoint(SqlCommand.Lease.Action action, int index) {
    try {
      if (action == SqlCommand.Lease.Action.SAVEPOINT) {
        if (marks.size() > SAVEPOINTS_MAX) {
          return SqlReply.Failed.of(
              "54000",
              "a transaction that changes the schema may have "
                  + SAVEPOINTS_MAX
                  + " open savepoints");
        }
        outer.savepoint();
        marks.add(mark());
      } else if (index < 1 || index >= marks.size()) {
        return SqlReply.Failed.of("3B001", "there is no such savepoint");
      } else if (action == SqlCommand.Lease.Action.RELEASE) {
        outer.release(index);
        marks.subList(index, marks.size()).clear();
      } else {
        outer.rollbackTo(index);
        returnTo(marks.get(index));
        marks.subList(index + 1, marks.size()).clear();
      }
      return new SqlReply.Done();
    } catch (SQLException e) {
      throw new DatabaseBroken("a savepoint cannot be used", e);
    }
  }

  private void returnTo(Mark mark) {
    notifications.subList(mark.notifications, notifications.size()).clear();
    state.keepDefinitions(mark.definitions);
    database.sequences().returnTo(mark.sequences);
    if (state.version != mark.version) {
      state.version++;
      database.refresh();
    }
  }

  /** Commits, rolls back or yields. No inner transaction is open. */
  SqlReply end(SqlCommand.Lease.Action action, long nowMicros) {
    state.grant = null;
    if (isWanted()) {
      state.nextGrantMicros =
          nowMicros + NOTICE_MICROS + Math.min(TURN_MICROS_MAX, lastWaitMicros - firstWaitMicros);
    }
    SqlReply reply = new SqlReply.Done();
    try {
      if (action == SqlCommand.Lease.Action.COMMIT) {
        outer.commit();
        atCommit.forEach(Runnable::run);
        state.forgetUndone(marks.get(0).definitions);
        return reply;
      }
      outer.rollback();
    } catch (SQLException e) {
      if (database.engine().kindOf(e) != Engine.FailureKind.STATEMENT) {
        throw new DatabaseBroken("a transaction cannot be committed", e);
      }
      reply = new SqlReply.Failed(TransactionRun.failureOf(database, e));
    }
    returnTo(marks.get(0));
    if (action == SqlCommand.Lease.Action.YIELD) {
      state.interruptions.add(grant.holder(), grant.circumstances());
      state.interruptions.addDrawn(grant.holder(), marks.get(0).sequences, database.sequences());
    }
    return reply;
  }

  /** Undoes it in this replica's engine only, because the state is about to be replaced. */
  void drop() {
    outer.rollback();
  }
}
