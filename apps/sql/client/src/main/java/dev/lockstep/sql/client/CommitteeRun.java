package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.CommitteeMessage;
import dev.lockstep.sql.message.CommitteeMessage.Header;
import dev.lockstep.sql.message.CommitteeMessage.Reply;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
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
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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
    /** The call that is sent next; null if the transaction needs a newer snapshot first. */
    @Nullable Call answer(Call call, String question) throws SQLException;
  }

  private final Route route;
  private final Header header;
  private final Journal journal;
  private final Conversation conversation;
  private final Placement placement;
  private final Set<String> tables = new TreeSet<>();

  /** Covers the commits before its beginning, until a statement has used it. */
  private long firstVersion;

  private boolean isPrepared;

  private CommitteeRun(Route route, Header header, long version) {
    this.route = route;
    this.header = header;
    firstVersion = version;
    journal = new Journal(header.transaction());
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
   * Runs a call. If it throws or fails, the transaction is as it was. Null if the questions want a
   * newer snapshot.
   *
   * @param takesConflict see {@link Agreement#reach}
   */
  @Nullable Outcome run(Call first, Questions questions, boolean takesConflict, long deadline)
      throws SQLException {
    Call call = first;
    isPrepared = false;
    try {
      for (int supplies = 0; call != null; ) {
        Agreement.Agreed agreed =
            new Agreement(route, header, placement, conversation, call, deadline)
                .reach(version(deadline), takesConflict);
        Reply reply = agreed.reply();
        if (!reply.asks()) {

          if (reply.result() instanceof StepResult.Wrote wrote) {
            journal.add(wrote.rows(), reply.notes(), agreed.endorsements());

            isPrepared = call.isLast();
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
      return null;
    } catch (SQLException e) {
      placement.rewind();
      throw e;
    }
  }

  private @Nullable Call answered(Call call, String question, Questions questions, long deadline)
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
    try {
      if (!(request instanceof StepResult.NeedsRanges needs)) {
        return call.with(route.ids().supply(step, request, deadline));
      }
      Map<String, Integer> counts = new TreeMap<>(needs.counts());
      counts.replaceAll(
          (source, count) -> (int) Math.min(Integer.MAX_VALUE, (long) count << (supplies - 1)));
      List<DrawnRange> ranges =
          new ArrayList<>(
              ((SqlStep.Checked)
                      route.ids().supply(step, new StepResult.NeedsRanges(counts), deadline))
                  .ranges());
      step.ranges().stream()
          .filter(range -> !counts.containsKey(range.source()))
          .forEach(ranges::add);
      return call.with(
          new SqlStep.Checked(step.step(), step.clockMicros(), step.rowBytesMax(), ranges));
    } catch (SQLTransactionRollbackException e) {

      return call; // a definition has moved the sequence, and the master will name it anew
    }
  }

  private long version(long deadline) throws SQLException {
    long version =
        header.isPinned()
            ? header.snapshot()
            : firstVersion >= 0
                ? firstVersion
                : route.client().committee().fresh(route.group(), deadline).version();
    firstVersion = -1;
    return version;
  }

  /** Undoes the effects after so many. */
  void rollBackTo(int count) {
    if (journal.truncate(count)) {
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
      if (!isPrepared) {
        conversation.cancel(false);
        placement.prepare(deadline);
      }
      SqlReply reply =
          route
              .group()
              .publish(
                  new SqlCommand.Publish(
                      journal.certificate(0, journal.count()),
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
        route.client().all(),
        new CommitteeMessage.Position(0, Certificate.start(), List.of()),
        new CommitteeMessage.End(true));
    conversation.close();
  }

  /** Ends the present statement, or with false lets the next one run. */
  void cancel(boolean cancelled) {
    conversation.cancel(cancelled);
  }
}
