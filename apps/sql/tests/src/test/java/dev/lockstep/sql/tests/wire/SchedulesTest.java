package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs drawn schedules through the front and on plain PostgreSQL. {@code -Dschedules.count} and
 * {@code -Dschedules.seed} choose others.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SchedulesTest {
  private static final int REPLICAS = 4;

  @TempDir Path folder;

  /**
   * Of the engines' transactions, only those of clients write within a savepoint, but for scripts.
   */
  private static final String END_SESSIONS =
      "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'transactionid' AND granted GROUP BY pid HAVING count(*) > 1";

  /** What happens in the middle of a schedule, to the master or to the sessions that write. */
  private enum Fault {
    NONE,
    LIES,
    DIES,
    SESSIONS_END
  }

  @Test
  @Tag("integration")
  void oneReplicaDoesWhatPostgresDoes() throws Exception {
    // Rare schedules: rows that were written from a read, a delete of a new row, one key
    // inserted twice, rows that are skipped until a session ends, and a caught 23505.
    compare(
        1,
        LongStream.concat(
            LongStream.rangeClosed(1, 40),
            LongStream.of(11_011, 27_746, 93, 100_635, 100_765, 102_225, 103_254)));
  }

  @Test
  @Tag("integration")
  void oneReplicaDoesWhatPostgresDoesAroundDefinitions() throws Exception {
    compare(1, LongStream.rangeClosed(-20, -1));
  }

  @Test
  @Tag("slow")
  void aGroupDoesWhatPostgresDoesAroundDefinitions() throws Exception {
    long first = Long.getLong("schedules.seed", 1);
    compare(
        REPLICAS,
        LongStream.range(first, first + Integer.getInteger("schedules.count", 300) / 3)
            .map(seed -> -seed));
  }

  @Test
  @Tag("slow")
  void aGroupDoesWhatPostgresDoes() throws Exception {
    long first = Long.getLong("schedules.seed", 1);
    compare(REPLICAS, LongStream.range(first, first + Integer.getInteger("schedules.count", 300)));
  }

  /**
   * Only the master knows the locks of a statement that waits, so the others would not skip them.
   */
  @Test
  @Tag("integration")
  void skippingTheRowOfAWaitingStatementReplacesNoMaster() throws Exception {
    try (Front group = new Front(folder, REPLICAS);
        Sessions front = new Sessions(group.front, group.databases::values)) {
      Schedule schedule = Schedule.draw(1231);
      assertThat(schedule.steps().get(8).sql()).contains("SKIP LOCKED");

      Sessions.History history = front.run(schedule, step -> {});

      assertThat(master(group)).isZero();
      assertThat(describe(schedule, Fault.NONE, history)).doesNotContain("40001");
    }
  }

  private void compare(int replicas, LongStream seeds) throws Exception {
    int count = 0;
    Map<String, Integer> counts = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    try (Front group = new Front(folder, replicas);
        Sessions front = new Sessions(group.front, group.databases::values);
        Sessions plain = new Sessions(group.plain(), group::plainDatabases)) {
      for (long seed : seeds.toArray()) {
        Schedule schedule = Schedule.draw(seed);
        Fault fault =
            Math.floorMod(seed, 10) == 5
                ? Fault.SESSIONS_END
                : replicas == 1
                    ? Fault.NONE
                    : seed % 150 == 0 ? Fault.DIES : seed % 50 == 0 ? Fault.LIES : Fault.NONE;
        Sessions.History history = run(group, front, schedule, fault);
        Explanation.Kind kind =
            new Explanation(plain, schedule, history, fault != Fault.NONE).find();
        counts.merge(schedule.level() + " " + kind, 1, Integer::sum);
        counts.merge("fault " + fault, 1, Integer::sum);
        history.answers().stream()
            .filter(answer -> answer.done() > answer.sent())
            .forEach(answer -> counts.merge("waits", 1, Integer::sum));
        if (kind == Explanation.Kind.NONE) {
          failures.add(describe(schedule, fault, history));
          System.out.println(failures.get(failures.size() - 1));
        }
        if (++count % 100 == 0) {
          System.out.println("[measured] " + count + " schedules: " + counts);
        }
      }
      assertThat(LocalSqlCluster.compareAll(group.cluster.client()).isEqual()).isTrue();
      assertThat(group.cluster.endings()).isEmpty();
    }
    assertThat(failures).isEmpty();
    assertThat(counts.get("waits")).isGreaterThan(count / 10);
  }

  private static Sessions.History run(Front group, Sessions front, Schedule schedule, Fault fault)
      throws Exception {
    if (fault == Fault.NONE) {
      return front.run(schedule, step -> {});
    } else if (fault == Fault.SESSIONS_END) {
      return front.run(
          schedule,
          step -> {
            if (step == schedule.faultStep()) {
              group.databases.values().forEach(SchedulesTest::endSessions);
            }
          });
    }
    int master = master(group);
    try {
      return front.run(
          schedule,
          step -> {
            if (step == schedule.faultStep() && fault == Fault.DIES) {
              group.cluster.kill(master);
            } else if (step == schedule.faultStep()) {
              group.cluster.lie(master, SchedulesTest::corrupted);
            }
          });
    } finally {
      group.cluster.lie(master, answer -> answer);
      if (group.cluster.replica(master) == null) {
        group.cluster.restart(master);
        awaitAllReplicas(group);
      }
    }
  }

  private static void endSessions(String database) {
    try (Connection direct = DriverManager.getConnection(database)) {
      direct.createStatement().execute(END_SESSIONS);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A replica that has lost its files fetches a state, and replays up to a checkpoint period. */
  private static void awaitAllReplicas(Front group) throws SQLException {
    for (int minute = 1;
        !LocalSqlCluster.compareAll(group.cluster.client()).silent().isEmpty();
        minute++) {
      System.out.println("A replica has not caught up after minute " + minute);
      assertThat(minute).isLessThan(5);
    }
  }

  /** The replica that answers a write first. */
  private static int master(Front group) throws SQLException {
    AtomicInteger first = new AtomicInteger(-1);
    for (int replica = 0; replica < REPLICAS; replica++) {
      int own = replica;
      group.cluster.lie(
          replica,
          answer -> {
            first.compareAndSet(-1, answer.result() instanceof StepResult.Wrote ? own : -1);
            return answer;
          });
    }
    try (Connection connection = group.front.connect()) {
      connection.createStatement().execute("BEGIN; INSERT INTO copy VALUES (0); ROLLBACK");
    }
    return first.get();
  }

  /** Counts are one too high, rows are missing, and failures are hidden. */
  private static SessionMessage.Answer corrupted(SessionMessage.Answer answer) {
    SqlResult result =
        answer.result().visible() instanceof StepResult.Done done
            ? done.result()
            : SqlResult.ofCount(0);
    StepResult shown =
        new StepResult.Done(
            result.isQuery()
                ? SqlResult.ofRows(new SqlRows(result.rowsOrNull().columns(), List.of()))
                : SqlResult.ofCount(result.updateCount() + 1),
            Ordering.NONE);
    return new SessionMessage.Answer(
        answer.transaction(),
        answer.attempt(),
        answer.index(),
        answer.version(),
        answer.result() instanceof StepResult.Wrote wrote
            ? new StepResult.Wrote(shown, wrote.rows())
            : shown);
  }

  private static String describe(Schedule schedule, Fault fault, Sessions.History history) {
    StringJoiner text =
        new StringJoiner("\n")
            .add("seed " + schedule.seed() + " at " + schedule.level() + ", fault " + fault);
    history
        .answers()
        .forEach(answer ->
            text.add(
                "%2d..%2d %s%s -> %s"
                    .formatted(
                        answer.sent(),
                        answer.done(),
                        (char) ('a' + answer.step().session()) + ": ",
                        answer.step().sql(),
                        answer.text())));
    return text.add(history.rows()).toString();
  }
}
