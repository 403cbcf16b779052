package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A step under the schema lease that may take long, so that replicas try it before it is ordered.
 * It goes to the master, and then to the others; the commit tells the group what was done and what
 * was seen. When the master is gone or too slow, the group gets another one, which does the steps
 * again and must come to the same. One thread at a time, but for {@link #cancel}.
 */
final class WriteTransaction {
  /**
   * A statement that takes long is no fault of its master: each next one is given twice as long.
   */
  private static final int DOUBLINGS_MAX = 10;

  private static final Set<String> EXHAUSTED_SEQUENCE = Set.of("2200H");

  private final ReplicatedSqlClient client;
  private final Route route;
  private final Retries retries = new Retries();
  private final String schema;

  /** Another one when the group has ended the transaction, and it is begun anew. */
  private volatile long id;

  private final Claims claims = new Claims();
  private final Answers answers = new Answers();
  private final Vouchers vouchers;
  private final Followers followers;

  private final Set<Integer> outvoted = new HashSet<>();
  private int master;
  private long epoch;
  private int attempt;

  /** Why nothing more can be done but to roll back; null while all is well. */
  private SqlFailure failure;

  /** Whether going back to a savepoint mends it. */
  private boolean mendable;

  private WriteTransaction(Route route, String schema) {
    this.route = route;

    client = route.client();
    this.schema = schema;

    vouchers = new Vouchers(client);
    followers = new Followers(client, claims);
  }

  static WriteTransaction begin(Route route, String schema, long deadline) throws SQLException {
    WriteTransaction transaction = new WriteTransaction(route, schema);
    transaction.begin(deadline);
    return transaction;
  }

  private void begin(long deadline) throws SQLException {
    client.links().forget(id);
    id = client.newTransactionId();
    attempt = 0;
    answers.clear();
    vouchers.forget();
    SqlReply reply = route.group().call(new SqlCommand.Begin(id, schema), deadline);
    if (!(reply instanceof SqlReply.Begun known)) {
      throw Group.unexpected(reply);
    }
    master = known.master();
    epoch = known.epoch();
    followers.reset();
    client.links().listen(id, new TransactionListener(answers, vouchers, followers));
  }

  /**
   * The group has ended the transaction, or another one was committed first. If its steps come to
   * the same on a snapshot of now, it might as well have begun now, and nobody notices.
   *
   * @return whether it is under way again; if not, it is rolled back
   */
  private boolean begunAgain(SqlFailure why, long deadline) throws SQLException {
    if (!retries.allow(why, claims)) {
      return false;
    }
    boolean again = false;
    try {
      rollback();
      begin(deadline);
      again = repeated(deadline);
    } finally {
      if (!again) {
        rollback();
      }
    }
    return again;
  }

  private boolean repeated(long deadline) throws SQLException {
    try {
      if (!repeat(deadline)) {
        replaceMaster(deadline);
      }
      return true;
    } catch (SQLTransactionRollbackException e) {
      return false;
    }
  }

  // ---- steps --------------------------------------------------------------------------------

  /**
   * Does a step of which it is of interest how far it came if it fails.
   *
   * @return what it came to; the transaction has failed if the step has
   */
  StepResult performBatch(SqlStep step, long deadline) throws SQLException {
    boolean back =
        step instanceof SqlStep.Savepoint savepoint
            && savepoint.action() == SqlStep.Savepoint.Action.ROLL_BACK_TO;
    if (failure != null && !(back && mendable)) {
      throw SqlErrors.exception(
          "25P02", "the transaction has failed and must be rolled back: " + failure.message());
    }
    try {
      StepResult result = exchange(step, deadline);
      failure = result.failureOrNull();

      mendable =
          failure != null
              && !failure.sqlState().startsWith("40")
              && !failure.sqlState().equals("57014")
              && !failure.sqlState().equals(SqlFailure.OUT_OF_MEMORY);
      return result;
    } catch (SQLException e) {
      failure = new SqlFailure(String.valueOf(e.getSQLState()), 0, e.getMessage());
      mendable = EXHAUSTED_SEQUENCE.contains(failure.sqlState()); // the step has not begun
      throw e;
    }
  }

  private StepResult exchange(SqlStep first, long deadline) throws SQLException {
    SqlStep step = route.checked(first, 0);
    int index = claims.size();
    boolean hasIds = false;
    send(index, step);
    while (true) {
      SqlStep sent = step;
      SessionMessage.Answer answer = next(index, () -> send(index, sent), deadline);
      if (answer == null || !MasterAnswers.isPossible(answer.result(), step, hasIds)) {
        // Gone, too slow, or it says what no correct master says.
        replaceMaster(deadline);
        send(index, step);
      } else if (answer.result().failureOrNull() != null
          && begunAgain(answer.result().failureOrNull(), deadline)) {
        send(index, step);
      } else if (answer.result().needsValues()) {
        step = route.ids().supply(step, answer.result(), deadline);
        hasIds = true;
        send(index, step);
      } else {
        claims.add(step, answer.result());
        if (answer.result().failureOrNull() == null && followers.isDue()) {
          passOn();
        }
        return answer.result().visible();
      }
    }
  }

  private void passOn() {
    followers.passOn(id, attempt, master);
  }

  private void send(int index, SqlStep step) {

    answers.expect(List.of(master), attempt, index);
    client
        .links()
        .send(List.of(master), new SessionMessage.Operation(id, attempt, index, true, step));
  }

  /**
   * The master's answer to a step; null if it is time for another master.
   *
   * @param resend sends the step once more
   */
  private SessionMessage.Answer next(int index, Runnable resend, long deadline)
      throws SQLException {
    long patience =
        System.nanoTime()
            + (TimeUnit.MILLISECONDS.toNanos(client.settings().operationPatienceMillis())
                << Math.min(attempt, DOUBLINGS_MAX));
    SessionMessage.Answer answer =
        answers.ofOneOrNull(master, attempt, index, resend, Math.min(patience, deadline));
    if (answer == null && System.nanoTime() - deadline >= 0) {
      cancel();
      throw SqlErrors.exception("57014", "the statement was not done in time");
    }
    return answer;
  }

  // ---- another master -----------------------------------------------------------------------

  /** Gets another master, which does all steps again and comes to the same. */
  private void replaceMaster(long deadline) throws SQLException {
    client.noteMasterFailure(master);
    while (true) {
      SqlReply reply = route.group().call(new SqlCommand.Suspect(epoch), deadline);
      if (!(reply instanceof SqlReply.Master now)) {
        throw Group.unexpected(reply);
      }
      epoch = now.epoch();
      if (repeatAt(now.master(), deadline)) {
        return;
      }
    }
  }

  /** Has a replica do all steps again, as this transaction's master. False if it is silent. */
  private boolean repeatAt(int replica, long deadline) throws SQLException {
    master = replica;
    attempt++;
    followers.reset();
    answers.clear();
    return repeat(deadline);
  }

  private void sendClaims(int from) {
    for (int i = from; i < claims.size(); i++) {
      send(i, claims.step(i));
    }
  }

  private boolean repeat(long deadline) throws SQLException {
    sendClaims(0);
    for (int i = 0; i < claims.size(); i++) {
      int first = i;
      SessionMessage.Answer answer = next(i, () -> sendClaims(first), deadline);
      if (answer == null) {
        return false;
      }
      if (!claims.replace(i, answer.result())) {
        throw SqlErrors.exception(Retries.unrepeatable(answer.result()));
      }
    }
    return true;
  }

  // ---- the end ------------------------------------------------------------------------------

  void commit(long deadline) throws SQLException {
    if (failure != null) {
      SqlFailure why = failure;
      rollback();
      throw SqlErrors.exception(
          why.sqlState().startsWith("40") ? why.sqlState() : "25P02",
          "the transaction was rolled back, because it had failed: " + why.message());
    }
    if (claims.size() == 0) {
      rollback();
      return;
    }
    try {
      while (!committed(deadline)) {
        // There is one more thing to do for it, and that was done.
      }
    } catch (SQLException e) {
      if ("54000".equals(e.getSQLState())) {
        rollback();
      }
      throw e;
    } finally {
      client.links().forget(id);
    }
  }

  /** False if it must be tried again, since the transaction is under way again or vouched for. */
  private boolean committed(long deadline) throws SQLException {
    passOn();
    try {
      Map<Integer, byte[]> given = vouchers.given();
      CompletableFuture<byte[]> call =
          route.group().order(claims.commit(id, given, route.group().commandBytesMax()), deadline);

      SqlReply reply = route.group().await(call, deadline);
      if (!(reply instanceof SqlReply.Committed)) {
        throw Group.unexpected(reply);
      }

      return true;
    } catch (SQLTransactionRollbackException e) {
      if (e.getErrorCode() == SqlFailure.UNTRIED) {
        gatherVouchers(deadline);
        return false;
      }
      if (begunAgain(SqlErrors.failure(e), deadline)) {
        return false;
      }
      throw e;
    }
  }

  /** Tries again after a conflict or an outvoted master; rolls back if too few vouch. */
  private void gatherVouchers(long deadline) throws SQLException {
    if (vouchers.gather(id, attempt, claims.all(), this::passOn, deadline)) {
      return;
    }
    if (vouchers.metConflict(attempt)) {
      if (begunAgain(SqlFailure.conflict(), deadline)) {
        return;
      }
      rollback();
      throw SqlErrors.exception(SqlFailure.conflict());
    }
    if (vouchers.allDiffer(attempt)) {
      rollback();
      throw SqlErrors.differentEverywhere();
    }
    // Perhaps the master has lied. The group believes a client as often as others.
    route.group().order(new SqlCommand.Suspect(epoch));
    boolean isNew = outvoted.add(master);
    Optional<Integer> next =
        vouchers.agreeing(attempt).stream().filter(each -> !outvoted.contains(each)).findFirst();
    if (!isNew || next.isEmpty()) {
      rollback();
      throw SqlErrors.exception(
          "40001", "too few replicas can do the transaction's statements; run it again");
    }
    // Or it scans its rows in another order, which the application need not notice.
    vouchers.forget();
    try {
      if (!repeatAt(next.get(), deadline)) {
        replaceMaster(deadline);
      }
    } catch (SQLException e) {
      rollback();
      throw e;
    }
  }

  /**
   * Throws unless f+1 replicas fail as the master has. A lease can go on after a failure, and no
   * commit would check it.
   */
  void confirmFailure(long deadline) throws SQLException {
    if (!mendable) {
      throw SqlErrors.exception(failure);
    }
    if (!vouchers.gather(id, attempt, claims.all(), this::passOn, deadline)) {
      route.group().order(new SqlCommand.Suspect(epoch));
      throw SqlErrors.exception(
          "40001", "the replicas do not fail as the master has; run it again");
    }
  }

  /** Does not wait: what comes after it is ordered after it. */
  void rollback() throws SQLException {

    client.links().forget(id);
    route.group().order(new SqlCommand.Rollback(id));
  }

  /** Ends the statement that is being done. Any thread. */
  void cancel() {
    client.links().send(client.all(), new SessionMessage.Cancel(id));
  }
}
