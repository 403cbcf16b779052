package dev.lockstep.sql.client;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A transaction that only reads. The group is asked for a snapshot that enough replicas have at the
 * same point, in one round trip and usually without order; then f+1 equal answers of replicas that
 * are at this point are one of a correct replica.
 */
final class ReadTransaction implements SessionLinks.Listener {
  /**
   * When the steps are sent again to replicas that say nothing, at first. A replica that took the
   * snapshot twice, because the beginning was ordered after all, has forgotten the steps of the
   * first one, and does none before it has those before.
   */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Of longer transactions, replicas that have lost a step do no more. */
  private static final int STEPS_KEPT = 1000;

  private final ReplicatedSqlClient client;
  private final Route route;
  private final String schema;
  private final long id;
  private final Answers answers = new Answers();
  private final long clockMicros;
  private long version = -1;
  private int attempt;
  private int stepsBegun;

  /** The first ones, to be sent again. */
  private final List<SqlStep> steps = new ArrayList<>();

  /** The hashes of their results. */
  private final List<ByteBuffer> shown = new ArrayList<>();

  /** Begins with the first step, so that both take one round trip together. */
  ReadTransaction(Route route, String schema, long clockMicros) {
    this.clockMicros = clockMicros;
    this.route = route;
    client = route.client();
    this.schema = schema;
    id = client.newTransactionId();
    client.links().listen(id, this);
  }

  /**
   * What f+1 replicas say that a step comes to.
   *
   * @throws SQLException {@code 40001} if no f+1 say the same
   */
  StepResult perform(SqlStep given, long deadline) throws SQLException {

    SqlStep step =
        given instanceof SqlStep.Execute || given instanceof SqlStep.Batch
            ? new SqlStep.Checked(given, clockMicros, 0, List.of())
            : given;
    int index = stepsBegun++;
    answers.expectNone();
    if (index < STEPS_KEPT) {
      steps.add(step);
    }
    if (version >= 0) {
      send(client.all(), index, step);
      return agreed(deadline);
    }
    SqlCommand.BeginRead begin = new SqlCommand.BeginRead(id, schema);
    CompletableFuture<byte[]> beginning = route.group().ask(begin);
    send(client.all(), index, step);
    SqlReply reply = route.group().awaitAnswer(beginning, deadline);
    if (!(reply instanceof SqlReply.ReadBegun begun)) {
      throw Group.unexpected(reply);
    }
    version = begun.version();
    try {
      return agreed(deadline);
    } catch (SQLException e) {
      if (!"40001".equals(e.getSQLState())) {
        throw e;
      }
      // The snapshots were taken anew when the beginning was ordered after all.
      attempt++;
      answers.clear();
      send(client.all(), index, step);
      return agreed(deadline);
    }
  }

  /**
   * See {@link AdvisoryLocks.Snapshot}. Returns this one, or a newer one that has read the same.
   */
  ReadTransaction caughtUp(long key, long deadline) throws SQLException {
    if (!client.group().isStale(new SqlCommand.CheckLock(key, version), deadline)) {
      return this;
    }
    ReadTransaction newer = new ReadTransaction(route, schema, clockMicros);
    ReadTransaction ending = newer;
    try {
      for (SqlStep step : steps) {
        newer.perform(step, deadline);
      }
      if (shown.size() != stepsBegun || !shown.equals(newer.shown)) {
        throw SqlErrors.exception(SqlErrors.STALE_SNAPSHOT);
      }
      ending = this;
      return newer;
    } finally {
      ending.end();
    }
  }

  private void send(List<Integer> replicas, int index, SqlStep step) {
    if (index == stepsBegun - 1) {
      answers.expect(replicas, attempt, index);
    }
    client.links().send(replicas, new SessionMessage.Operation(id, attempt, index, step));
  }

  private void sendAgain(List<Integer> replicas) {
    for (int i = 0; i < steps.size(); i++) {
      send(replicas, i, steps.get(i));
    }
  }

  /** What enough replicas say that the last step comes to. */
  private StepResult agreed(long deadline) throws SQLException {
    int index = stepsBegun - 1;
    Map<Integer, ByteBuffer> votes = new TreeMap<>();
    Set<Integer> heard = new HashSet<>();
    Set<Integer> ended = new HashSet<>();
    boolean disturbed = false;
    long patience = PATIENCE_NANOS;
    long againAt = System.nanoTime() + patience;
    int enough = client.all().size() - client.faults();
    while (true) {
      Answers.Event event = answers.nextOrNull(Math.min(deadline, againAt));
      if (event == null && System.nanoTime() - deadline >= 0) {
        cancel();
        throw SqlErrors.exception(
            "57014", route.group().explainTimeout("too few replicas answered in time"));
      } else if (event == null && heard.size() >= enough) {
        throw disagreement(votes.size() >= enough && !disturbed); // the others may never answer
      } else if (event == null) {
        patience *= 2;
        againAt = System.nanoTime() + patience;
        sendAgain(client.all().stream().filter(each -> !heard.contains(each)).toList());
        continue;
      }
      SessionMessage.Answer answer = event.answerOrNull();
      if (!client.all().contains(event.replica())) {
        continue; // a learner, or one that has been removed
      } else if (!event.connected()) {
        heard.add(event.replica());
      } else if (answer == null) {
        // The step was lost if it was sent before; if it was not, this replica has it twice.
        heard.remove(event.replica());
        sendAgain(List.of(event.replica()));
      } else if (answer.attempt() == attempt && answer.index() == index) {
        heard.add(event.replica());
        SqlFailure failure = answer.result().failureOrNull();
        disturbed |= failure != null;
        if (failure != null && failure.isEndedByGroup()) {
          ended.add(event.replica());
        }
        if (answer.version() == version && isAgreed(votes, event.replica(), answer.result())) {
          if (index < STEPS_KEPT) {
            shown.add(votes.get(event.replica()));
          }
          return answer.result();
        }
      }
      if (ended.size() > client.faults()
          || (heard.size() >= enough
              && client.all().stream()
                  .allMatch(each -> heard.contains(each) || !client.links().isConnected(each)))) {
        throw disagreement(votes.size() >= enough && !disturbed);
      }
    }
  }

  private SQLException disagreement(boolean atOneVersion) {
    return atOneVersion && (attempt > 0 || stepsBegun > 1)
        ? SqlErrors.differentEverywhere()
        : SqlErrors.exception(
            "40001", "no " + (client.faults() + 1) + " replicas read the same; run it again");
  }

  /** Counts the first word of a replica; returns whether f+1 have said the same now. */
  private boolean isAgreed(Map<Integer, ByteBuffer> votes, int replica, StepResult result) {
    ByteBuffer hash = ByteBuffer.wrap(ResultHash.of(result));
    if (votes.putIfAbsent(replica, hash) != null) {
      return false;
    }
    List<Integer> same = new ArrayList<>();
    List<Integer> others = new ArrayList<>();
    votes.forEach((voter, said) -> (said.equals(hash) ? same : others).add(voter));
    if (same.size() <= client.faults()) {
      return false;
    }
    if (!others.isEmpty()) {
      client.onDissent("a query had another result at replica " + others + " than at " + same);
    }
    return true;
  }

  void end() {
    client.links().forget(id);
    client.links().send(client.all(), new SessionMessage.End(id));
  }

  /** Any thread. */
  void cancel() {
    client.links().send(client.all(), new SessionMessage.Cancel(id));
  }

  @Override
  public void onAnswer(int replica, SessionMessage.Answer answer) {
    answers.onAnswer(replica, answer);
  }

  @Override
  public void onConnected(int replica) {
    answers.onConnection(replica, true);
  }

  @Override
  public void onDisconnected(int replica) {
    answers.onConnection(replica, false);
  }

  /** The time for one that stands alone. */
  static long clock() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }
}
