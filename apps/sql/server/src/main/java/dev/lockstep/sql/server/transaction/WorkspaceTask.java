package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A request that a workspace is to carry out, and the means to stop its statement. Safe for any
 * number of threads.
 */
@NullMarked
public final class WorkspaceTask {
  /**
   * How long a replica other than the master waits for a lock. Its holder may be about to give it
   * up there.
   */
  private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * The same for a lock on a table. {@code VACUUM} gives way only to one who has waited for a
   * second.
   */
  private static final long TABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1300);

  private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** How often the master says that it waits. */
  private static final long WAITING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What it means if a statement waits for a lock. */
  enum Waiting {
    PLAIN,
    /** Others wait for the sequences or the schema meanwhile. */
    HOLDS_OTHERS_UP,
    /** It locks whole tables. */
    FOR_TABLES,
    /** Both. */
    FOR_TABLES_IN_TURN
  }

  /** Some use of the engine. */
  interface Work<T> {
    T run() throws SQLException, RefusedSql;
  }

  /** Why its statement was stopped. */
  enum Stop {
    NONE,
    /** A later request or the order wants the workspace. */
    INTERRUPTED,
    BLOCKED,
    TOO_LARGE,
    TOO_MUCH_DISK
  }

  final Request request;
  final int bytes;

  /** The page of an export that it asks for, or -1. */
  final int exportPage;

  /** Whether its client has the right to change the schema. */
  final boolean mayDefine;

  final Consumer<Reply> replies;

  /**
   * The tables of which an earlier run has written too many rows to report them. The running
   * thread's.
   */
  Set<String> outgrown = Set.of();

  private @Nullable PostgresWorkspace executing;
  private Stop stop = Stop.NONE;
  private boolean isPatient;
  private long patienceNanos;
  private long lookNanos;

  public WorkspaceTask(Request request, int bytes, boolean mayDefine, Consumer<Reply> replies) {
    this.mayDefine = mayDefine;
    this.request = request;
    this.bytes = bytes;
    exportPage =
        request.work() instanceof Run run
                && run.call().step() instanceof SqlStep.Checked checked
                && checked.step() instanceof SqlStep.Execute execute
            ? ExportRequest.pageOf(execute.statement().sql())
            : -1;
    this.replies = replies;
  }

  boolean isQuery() {
    return request.work() instanceof Run run && run.turn() == Turn.QUERY;
  }

  synchronized Stop stop() {
    return stop;
  }

  /** The statement ends with the next {@link #cancelIfStopped}. */
  synchronized void stop(Stop why) {
    stop = stop == Stop.INTERRUPTED ? stop : why;
  }

  /** It is run again, if it was stopped for this reason. */
  synchronized void reset(Stop why) {
    stop = stop == why ? Stop.NONE : stop;
  }

  /** Does something that may wait for locks, and can be stopped. Only that is ever cancelled. */
  <T> T stoppable(PostgresWorkspace engine, Waiting waiting, Work<T> work)
      throws SQLException, RefusedSql {
    if (!begin(engine, waiting)) {
      return work.run();
    }
    try {
      return work.run();
    } finally {
      end();
    }
  }

  /** False if it has begun already. */
  synchronized boolean begin(PostgresWorkspace engine, Waiting waiting) {
    if (executing != null) {
      return false;
    }
    Turn turn = request.work() instanceof Run run ? run.turn() : Turn.CONFIRM;
    executing = engine;
    isPatient = turn == Turn.LEAD && (waiting == Waiting.PLAIN || waiting == Waiting.FOR_TABLES);
    boolean locksTables = waiting == Waiting.FOR_TABLES || waiting == Waiting.FOR_TABLES_IN_TURN;
    if (isPatient) {
      patienceNanos = WAITING_NANOS;
    } else if (locksTables && (turn == Turn.LEAD || turn == Turn.CONFIRM)) {
      patienceNanos = TABLE_NANOS;
    } else {
      patienceNanos = turn == Turn.CONFIRM ? CONFIRM_NANOS : BRIEF_NANOS;
    }
    lookNanos = System.nanoTime() + patienceNanos;
    return true;
  }

  synchronized void end() {
    executing = null;
  }

  /** Whether its statement leads, and is one of the engine's processes that wait for a lock. */
  synchronized boolean waitsAmong(Set<Integer> blocked) {
    return executing != null && isPatient && blocked.contains(executing.process());
  }

  /** Whether it is time to find out if it waits for a lock. */
  synchronized boolean isDue(long now) {
    return executing != null && stop == Stop.NONE && now - lookNanos >= 0;
  }

  /**
   * Takes the engine's processes that wait for a lock. Returns whether the client is to hear that
   * it is one of them.
   */
  synchronized boolean look(Set<Integer> blocked, long now) {
    if (executing == null || !isDue(now)) {
      return false;
    }
    boolean waits = blocked.contains(executing.process());
    lookNanos = now + Math.max(patienceNanos, CONFIRM_NANOS);
    if (waits && !isPatient) {
      stop(Stop.BLOCKED);
    }
    return waits && isPatient;
  }

  /**
   * A cancellation that comes between two statements of a batch is lost, so this is called again
   * and again.
   */
  synchronized void cancelIfStopped() {
    if (executing != null && stop != Stop.NONE) {
      executing.cancel();
    }
  }
}
