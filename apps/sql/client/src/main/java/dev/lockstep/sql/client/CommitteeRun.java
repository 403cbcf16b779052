package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.Standing;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * A transaction on the committee, with one number and at most one snapshot. Each of its statements
 * is agreed on before the program sees it, and is not run again here. One thread at a time, but for
 * {@link #cancel} and {@link #abandon}.
 */
@NullMarked
final class CommitteeRun {
  /** A statement that has drawn more than was reserved so often will go on doing that. */
  private static final int SUPPLIES_MAX = 4;

  /** What a call has come to, and the call with the values and answers that it needed. */
  record Outcome(Call call, StepResult result, Notes notes) {}

  /** Answers the question of a statement. */
  interface Questions {
    /** The call that is sent next. */
    Call answer(Call call, String question) throws SQLException;
  }

  private final Route route;
  private final Header header;
  private final Journal journal;
  private final Conversation conversation;
  private final Placement placement;
  private final Set<String> tables = new TreeSet<>();

  /** Covers the commits before its beginning, until a statement has used it. */
  private long firstVersion;

  /** Empty unless the last call has prepared the transaction. */
  private Map<Integer, Endorsement> endorsements = Map.of();

  private CommitteeRun(Route route, Header header, long version) {
    this.route = route;
    this.header = header;
    firstVersion = version;
    journal = new Journal();
    conversation = new Conversation(route.client(), header);
    placement = new Placement(route, header, journal, conversation);
  }

  /**
   * Begins one.
   *
   * @param like gives its level, flags, seed and origin; also its time, unless that is 0
   */
  static CommitteeRun begin(Route route, Header like, long deadline) throws SQLException {
    long id = route.client().newTransactionId();
    Committee committee = route.client().committee();
    boolean pins = like.isolation() != Isolation.READ_COMMITTED && !like.isAlone();
    Standing standing =
        pins
            ? committee.pin(route.group(), id, SqlCommand.Pin.SNAPSHOT, deadline)
            : committee.fresh(route.group(), deadline);
    return new CommitteeRun(
        route,
        new Header(
            id,
            like.isolation(),
            like.isReadOnly(),
            like.isAlone(),
            pins ? standing.version() : Header.NO_SNAPSHOT,
            like.timeMicros() == 0 ? standing.timeMicros() : like.timeMicros(),
            like.seed(),
            like.origin()),
        standing.version());
  }

  Header header() {
    return header;
  }

  Journal journal() {
    return journal;
  }

  /**
   * Runs a call. If it throws or fails, the transaction is as it was.
   *
   * @param bytes of its step
   * @param takesConflict see {@link Agreement#reach}
   */
  Outcome run(Call first, long bytes, Questions questions, boolean takesConflict, long deadline)
      throws SQLException {
    Call call = first;
    endorsements = Map.of();
    try {
      for (int supplies = 0; ; ) {
        Agreement.Agreed agreed =
            new Agreement(route, header, placement, conversation, call, deadline)
                .reach(version(), takesConflict);
        Reply reply = agreed.reply();
        if (!reply.asks()) {

          if (reply.result() instanceof StepResult.Wrote wrote) {
            journal.add(call, bytes, wrote.rows(), reply.notes(), agreed.endorsements().keySet());
            endorsements = call.isLast() ? agreed.endorsements() : Map.of();
          }
          if (reply.result().failureOrNull() == null) {
            journal.onDone(call);
          }
          tables.addAll(reply.notes().tables());
          return new Outcome(call, reply.result().visible(), reply.notes());
        } else if (!reply.result().needsValues()) {
          call = answered(call, reply.notes().question(), questions, deadline);
        } else if (++supplies > SUPPLIES_MAX) {
          placement.shun(placement.members(deadline).get(0));
          supplies = 0;
        } else {
          call = supplied(call, reply.result(), supplies, deadline);
        }
      }
    } catch (SQLException e) {
      placement.rewind();
      throw e;
    }
  }

  private Call answered(Call call, String question, Questions questions, long deadline)
      throws SQLException {
    if (call.isFull()) {
      throw SqlErrors.exception("54000", "the statement calls advisory lock functions too often");
    } else if (call.answers().containsKey(question)
        || !(question.equals(Call.DRAWN) || AdvisoryCall.ofQuestionOrNull(question) != null)) {
      placement.shun(placement.members(deadline).get(0));
      return call;
    }
    return questions.answer(call, question);
  }

  /**
   * Other commits may have made the statement draw more than at first, so it then gets some to
   * spare.
   */
  private Call supplied(Call call, StepResult request, int supplies, long deadline)
      throws SQLException {
    SqlStep.Checked step = (SqlStep.Checked) call.step();
    SqlStep inner = step.step();
    List<DrawnRange> ranges = new ArrayList<>(step.ranges());
    try {
      if (request instanceof StepResult.NeedsRanges needs) {
        ranges.removeIf(range -> needs.counts().containsKey(range.source()));
        for (Map.Entry<String, Integer> each : needs.counts().entrySet()) {
          int count = (int) Math.min(Integer.MAX_VALUE, (long) each.getValue() << (supplies - 1));
          ranges.add(route.ids().range(each.getKey(), count, deadline));
        }
      } else {
        List<DrawnId> ids =
            route.ids().take(((StepResult.NeedsIds) request).sources(), supplies > 1, deadline);
        inner =
            inner instanceof SqlStep.Batch batch
                ? new SqlStep.Batch(batch.statements(), ids)
                : new SqlStep.Execute(((SqlStep.Execute) inner).statement(), ids);
      }
      return call.with(new SqlStep.Checked(inner, step.rowBytesMax(), ranges));
    } catch (SQLTransactionRollbackException e) {
      return call; // a definition has moved the sequence, and the master will name it anew
    }
  }

  private long version() {
    long version = header.isPinned() ? header.snapshot() : firstVersion;
    firstVersion = -1;
    return version;
  }

  /** Undoes the calls after this one. */
  void rollBackTo(int call) {
    if (journal.truncate(call)) {
      endorsements = Map.of();
      placement.rewind();
    }
  }

  /** Its deferred constraints have been checked. It is over afterwards. */
  void commit(long deadline) throws SQLException {
    if (!journal.publishes()) {
      end();
      return;
    }
    try {
      if (endorsements.isEmpty()) {
        conversation.cancel(false);
        endorsements = placement.prepare(deadline);
      }
      SqlReply reply =
          route
              .group()
              .publish(
                  new SqlCommand.Publish(
                      new Certificate(header.transaction(), journal.effects(), endorsements),
                      List.copyOf(tables),
                      journal.defines()),
                  deadline);
      if (!(reply instanceof SqlReply.Committed)) {
        throw Group.unexpected(reply);
      }
      placement.forget();
      if (journal.defines()) {
        route.ids().forget();
      }
    } catch (SQLException e) {
      placement.end(String.valueOf(e.getSQLState()).startsWith("08"));
      throw e;
    }
  }

  /** It will not be committed, unless it has been. */
  void end() {
    placement.end(false);
  }

  /** Ends it from another thread. */
  void abandon() {
    conversation.cancel(true);
    conversation.sendUnanswered(
        route.client().all(), SessionMessage.Position.START, new SessionMessage.End(true));
    conversation.close();
  }

  /** Ends the present statement, or with false lets the next one run. */
  void cancel(boolean cancelled) {
    conversation.cancel(cancelled);
  }
}
