package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * Connections to one server that send a schedule step by step. After each step, every statement has
 * its answer or waits for a lock.
 */
final class Sessions implements AutoCloseable {
  private static final String WAITS =
      "SELECT pid, unnest(pg_blocking_pids(pid)) FROM pg_locks WHERE NOT granted";

  /**
   * What a step came to.
   *
   * @param sent how many steps were sent before it
   * @param done the same for the last one that was sent before its answer came
   */
  record Answer(Schedule.Step step, int sent, int done, String text) {
    boolean failsWith(String... states) {
      return List.of(states).contains(text);
    }
  }

  /**
   * @param answers in the order in which their steps were sent
   */
  record History(List<Answer> answers, String rows) {}

  private record Pending(Schedule.Step step, int sent, Future<String> answer) {}

  private final List<Connection> connections = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, Connection> observers = new HashMap<>();
  private final Supplier<Collection<String>> engines;
  private final Map<Integer, Pending> pending = new TreeMap<>();
  private final List<Answer> answers = new ArrayList<>();
  private int sent;
  private String level = "";

  /**
   * @param engines the addresses of the databases in which statements may wait
   */
  Sessions(Front.Server server, Supplier<Collection<String>> engines) throws SQLException {
    this.engines = engines;
    for (int i = 0; i < 2 * Schedule.SESSIONS_MAX; i++) {
      connections.add(DriverManager.getConnection(server.url() + "&preferQueryMode=simple"));
    }
    assertThat(execute(0, Schedule.SCHEMA)).isEqualTo("0");
  }

  void begin(String wanted) throws Exception {
    for (Map.Entry<Integer, Pending> each : pending.entrySet()) {
      connections.get(each.getKey()).unwrap(PGConnection.class).cancelQuery();
    }
    for (int session = 0; session < connections.size(); session++) {
      if (!pending.containsKey(session)
          && connections.get(session).unwrap(BaseConnection.class).getTransactionState()
              != TransactionState.IDLE) {
        execute(session, "ROLLBACK");
      }
    }
    if (!pending.isEmpty()) {
      Thread.sleep(5);
      pending.values().removeIf(each -> each.answer.isDone());
      begin(wanted);
      return;
    }
    for (int session = 0; session < connections.size() && !wanted.equals(level); session++) {
      execute(session, "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL " + wanted);
    }
    level = wanted;
    assertThat(execute(0, "DELETE FROM bulk")).hasSize(1); // too much for a function
    assertThat(execute(0, "SELECT reset()")).isEqualTo("[1]");
    answers.clear();
    sent = 0;
  }

  /** A step of a session that waits is put off until it can be sent. */
  History run(Schedule schedule, IntConsumer beforeStep) throws Exception {
    begin(schedule.level());
    List<Schedule.Step> left = new ArrayList<>(schedule.steps());
    while (!left.isEmpty()) {
      Optional<Schedule.Step> next =
          left.stream().filter(step -> !waits(step.session())).findFirst();
      if (next.isPresent()) {
        beforeStep.accept(sent);
        left.remove(next.get());
        send(next.get());
      } else {
        Thread.sleep(5);
        settle();
      }
    }
    while (!pending.isEmpty()) {
      settle();
    }
    return history();
  }

  /** Ends the statement of a session, and its transaction. */
  void withdraw(int session) throws Exception {
    Pending waiting = pending.remove(session);
    while (waiting != null && !waiting.answer.isDone()) {
      connections.get(session).unwrap(PGConnection.class).cancelQuery();
      Thread.sleep(5);
    }
    execute(session, "ROLLBACK");
    settle();
  }

  boolean waits(int session) {
    return pending.containsKey(session);
  }

  /** So far, in the order in which they came. */
  List<Answer> answers() {
    return answers;
  }

  void send(Schedule.Step step) throws Exception {
    pending.put(
        step.session(),
        new Pending(step, sent++, threads.submit(() -> execute(step.session(), step.sql()))));
    settle();
  }

  /** Null if a statement still waits. */
  History history() {
    return pending.isEmpty()
        ? new History(
            answers.stream().sorted(Comparator.comparingInt(Answer::sent)).toList(),
            execute(0, Schedule.ROWS))
        : null;
  }

  private void settle() throws Exception {
    for (int calm = 0, millis = 3;
        !pending.isEmpty() && calm < 2;
        millis = Math.min(2 * millis, 20)) {
      long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * engines.get().size());
      while (System.nanoTime() < until
          && pending.values().stream().noneMatch(each -> each.answer.isDone())) {
        LockSupport.parkNanos(500_000);
      }
      boolean any = false;
      for (Pending each : List.copyOf(pending.values())) {
        if (each.answer.isDone()) {
          answers.add(new Answer(each.step, each.sent, sent - 1, each.answer.get()));
          pending.remove(each.step.session());
          any = true;
        }
      }
      calm = !any && engines.get().stream().anyMatch(this::holdsAllUp) ? calm + 1 : 0;
    }
  }

  /** Whether all statements wait there, and no deadlock is about to be found. */
  private boolean holdsAllUp(String engine) {
    Map<Integer, Set<Integer>> waits = new HashMap<>();
    try {
      if (!observers.containsKey(engine)) {
        observers.put(engine, DriverManager.getConnection(engine));
      }
      try (PreparedStatement query = observers.get(engine).prepareStatement(WAITS);
          ResultSet row = query.executeQuery()) {
        while (row.next()) {
          waits.computeIfAbsent(row.getInt(1), pid -> new HashSet<>()).add(row.getInt(2));
        }
      }
    } catch (SQLException e) {
      return false; // its replica was stopped
    }
    int count = waits.size();
    for (int i = 0; i < count; i++) {
      Set<Integer> waiting = Set.copyOf(waits.keySet());
      waits.values().removeIf(holders -> Collections.disjoint(holders, waiting));
    }
    return count >= pending.size() && waits.isEmpty();
  }

  /** The rows, the count or the SQLState. */
  private String execute(int session, String sql) {
    try (Statement statement = connections.get(session).createStatement()) {
      if (!statement.execute(sql)) {
        return "" + statement.getUpdateCount();
      }
      List<String> values = new ArrayList<>();
      ResultSet row = statement.getResultSet();
      while (row.next()) {
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          values.add(row.getString(i));
        }
      }
      return values.toString();
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  @Override
  public void close() throws SQLException {
    threads.shutdownNow();
    for (Connection each :
        Stream.concat(connections.stream(), observers.values().stream()).toList()) {
      each.close();
    }
  }
}
