package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What goes between a client and one replica, beside the order. The connection says who is at the
 * other end. docs/internals/sql-transactions.md explains the exchange.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
@NullMarked
public sealed interface SessionMessage {
  /** Names the kind of message and its version. */
  int FORMAT = 0x63;

  /**
   * How far a replica's session port is above its port for peers, unless sql.yaml says otherwise.
   */
  int PORT_OFFSET = 3;

  /**
   * The digest of a replica's database.
   *
   * @param position of the {@link SqlCommand.Verify}
   * @param report lines of a table's name, a tab, and its digest
   * @param signature of the replica over {@link SqlDigest#statement} of the report's SHA-256
   */
  record Digest(long position, String report, byte[] signature) implements SessionMessage {}

  /**
   * Asks for a {@link Report}. It also shows that the connection's transactions are still wanted.
   */
  record Inquiry(long number) implements SessionMessage {}

  /** Answers an {@link Inquiry}. */
  record Report(long number, Standing standing) implements SessionMessage {}

  /** Asks for one {@link Notified} as soon as there is a notification after so many. */
  record Listen(long after) implements SessionMessage {}

  /**
   * Answers a {@link Listen}.
   *
   * @param after more than was asked for if the replica has forgotten some
   */
  record Notified(long after, List<Notification> notifications) implements SessionMessage {}

  /**
   * What is the same for all statements of a transaction.
   *
   * @param isAlone whether it has only one statement
   * @param snapshot the version at which a {@link SqlCommand.Pin} has taken its snapshot, or {@link
   *     #NO_SNAPSHOT}
   * @param origin see {@link Notification#origin}
   */
  record Header(
      long transaction,
      Isolation isolation,
      boolean isReadOnly,
      boolean isAlone,
      long snapshot,
      long timeMicros,
      long seed,
      long origin) {
    public static final long NO_SNAPSHOT = -1;

    /** Whether all its statements read one snapshot of the order. */
    public boolean isPinned() {
      return snapshot != NO_SNAPSHOT;
    }
  }

  /**
   * How far a transaction has come.
   *
   * @param count of its effects
   * @param digest see {@link Certificate#link}
   * @param call the index of its last call that stands. A query has no effect, but holds locks
   * @param savepoints the calls to whose ends it may still return
   */
  record Position(int count, byte[] digest, int call, List<Integer> savepoints) {
    public static final int NO_CALL = -1;

    /** Before the first call. */
    public static final Position START = new Position(0, Certificate.start(), NO_CALL, List.of());
  }

  /**
   * Has a replica undo all calls after a position, and then do some work. It ends the earlier
   * request.
   *
   * @param attempt grows with each request; {@link #UNANSWERED} in an {@link End} that needs no
   *     reply
   */
  record Request(Header header, int attempt, Position from, Work work) implements SessionMessage {
    public static final int UNANSWERED = Integer.MAX_VALUE;
  }

  /** What a {@link Request} asks for. */
  sealed interface Work {}

  /**
   * Runs a step.
   *
   * @param version the replica waits until it has so many commits
   * @param expected the master's {@link Reply#hash}, or empty
   */
  record Run(Turn turn, long version, byte[] expected, Call call) implements Work {}

  /**
   * Asks whether the transaction has kept its locks, and has the replica watch them until the
   * commit or the next request. {@link State#DONE} means yes, and comes with its endorsement. The
   * {@linkplain Call#isLast last call} does the same.
   */
  record Prepare() implements Work {}

  /**
   * Does nothing more.
   *
   * @param mayCommit whether what is undone may be committed all the same
   */
  record Rewind(boolean mayCommit) implements Work {}

  /** Ends the transaction on this replica; see {@link Rewind#mayCommit}. */
  record End(boolean mayCommit) implements Work {}

  /** The part of a replica in a {@link Run}. */
  enum Turn {
    /** It is the master: it waits for locks, and chooses the version. */
    LEAD,
    /** The master has got the locks, so it waits only briefly. */
    CONFIRM,
    /** It only finds out whether a lock is in the way. */
    PROBE,
    /**
     * It begins where a {@link SqlCommand.Pin} with this attempt is ordered, and waits for no lock.
     */
    TOGETHER,
    /**
     * The step is a query that stands alone, and ends its transaction. What is not a plain query
     * gets {@link State#GONE}, and one that fails gets {@link State#BLOCKED}.
     */
    QUERY
  }

  /** How a request has fared. */
  enum State {
    DONE,
    /** It is still under way, and waits for a lock. */
    WAITING,
    /** It was undone, because a lock is in the way. */
    BLOCKED,
    /** The replica lacks the effects up to the position. */
    LOST,
    /** The replica cannot take part in this transaction any more. */
    GONE,
    /** The replica is behind, or was disturbed. */
    AGAIN
  }

  /**
   * What a step came to.
   *
   * @param index for a {@link Turn#QUERY}, how many commits it may have seen beyond its version
   * @param version at which the step ran
   * @param result an effect is the rows of a {@link StepResult.Wrote}
   */
  record Answer(long transaction, int attempt, int index, long version, StepResult result) {}

  /**
   * Answers a {@link Request}.
   *
   * @param endorsement {@link Endorsement#NONE} unless the transaction is prepared
   */
  record Reply(State state, Answer answer, Notes notes, Endorsement endorsement)
      implements SessionMessage {
    /** Without a result. */
    public static Reply of(Request request, State state) {
      return of(
          request, state, 0, new StepResult.Done(SqlResult.ofCount(0), Ordering.NONE), Notes.NONE);
    }

    /** Without an endorsement. */
    public static Reply of(
        Request request, State state, long version, StepResult result, Notes notes) {
      return new Reply(
          state,
          new Answer(request.header.transaction, request.attempt, 0, version, result),
          notes,
          Endorsement.NONE);
    }

    /** The same of a prepared transaction. */
    public Reply with(Endorsement signed) {
      return new Reply(state, answer, notes, signed);
    }

    /** What the step came to. */
    public StepResult result() {
      return answer.result();
    }

    /** Whether the step must be sent again with more values or answers. */
    public boolean asks() {
      return result().needsValues() || !notes.question().isEmpty();
    }

    /** Of all that replicas must agree on. */
    public byte[] hash() {
      ByteWriter out =
          new ByteWriter().text(state.name()).i64(answer.version()).bytes(ResultHash.of(result()));
      notes.write(out);
      return ResultHash.digest(out.toByteArray());
    }
  }

  /** Its bytes. */
  default byte[] encode() {
    return SessionCodec.encode(this);
  }

  /** Reads a message from bytes that may be anything. */
  static SessionMessage decode(byte[] bytes) throws RefusedException {
    return SessionCodec.decode(bytes);
  }
}
