package dev.lockstep.sql.tests.differential;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Interleaves two transactions at READ COMMITTED that read under row locks, or that change both
 * ends of a foreign key. Either may fail. Those that commit must have read and written what the
 * plain engine does when it runs them one after the other, in one of the two orders.
 */
final class Races {
  /** After this, a statement is taken to wait for a lock and the other transaction goes on. */
  private static final int PATIENCE_MILLIS = 150;

  private static final String ADVISORY = "select pg_advisory_xact_lock(%d)";

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;
  private final List<Table> tables =
      List.of(new Table("owner"), new Table("owned"), new Table("seat"));
  private boolean created;
  private int seats;

  Races(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  /** One transaction, on a thread of its own. */
  private static final class Racer implements AutoCloseable {
    final Deque<Sql> left;
    final Map<Sql, Answer> answers = new LinkedHashMap<>();
    final ExecutorService thread = Executors.newSingleThreadExecutor();
    final Connection connection;
    Future<?> last = CompletableFuture.completedFuture(null);
    Answer end;

    Racer(Connection connection, List<Sql> statements) throws SQLException {
      this.connection = connection;
      left = new ArrayDeque<>(statements);
      left.add(Sql.change("commit"));
      connection.setAutoCommit(false);
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    }

    Object run(Sql sql) throws SQLException {
      if (end == null && sql.text.equals("commit")) {
        end = Comparison.commit(connection);
      } else if (end == null) {
        answers.put(sql, Answer.of(connection, sql));
        if (!answers.get(sql).succeeded()) {
          end = answers.get(sql);
          connection.rollback();
        }
      }
      return null;
    }

    @Override
    public void close() throws SQLException {
      thread.shutdownNow();
      connection.close();
    }

    @Override
    public String toString() {
      return answers.entrySet().stream()
              .map(each -> "\n    " + each.getKey().inlined + " -> " + each.getValue())
              .collect(Collectors.joining())
          + "\n    end: "
          + end;
    }
  }

  void next() throws SQLException {
    Optional<Connection> first = both.connect();
    if (first.isEmpty()) {
      return;
    }
    if (!created || dice.percent(5)) {
      create();
    }
    boolean locks = dice.percent(50);
    boolean advisory = dice.percent(20);
    if (!locks) {
      refill();
    }
    try (Racer one = new Racer(first.get(), locks ? sale(advisory, true) : changes());
        Racer two =
            new Racer(both.connect().orElseThrow(), locks ? sale(advisory, false) : changes())) {
      while (!one.left.isEmpty() || !two.left.isEmpty()) {
        Racer racer = two.left.isEmpty() || (!one.left.isEmpty() && dice.percent(50)) ? one : two;
        Sql sql = racer.left.remove();
        racer.last = racer.thread.submit(() -> racer.run(sql));
        await(racer, PATIENCE_MILLIS);
      }
      if (!await(one, 120_000) || !await(two, 120_000)) {
        throw new Failure("a race does not end", "");
      }
      judge(one, two, locks);
    }
  }

  private static boolean await(Racer racer, int millis) throws SQLException {
    try {
      racer.last.get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException | InterruptedException e) {
      throw new SQLException("a transaction of a race fails: " + e, "08000", e);
    }
  }

  private void judge(Racer one, Racer two, boolean locks) throws SQLException {
    String details = "  one:" + one + "\n  two:" + two;
    List<Map<Sql, Answer>> committed = new ArrayList<>();
    for (Racer racer : List.of(one, two)) {
      both.count(
          racer.answers.size(),
          racer.end.succeeded() ? "racers committed" : "racers failed with " + racer.end.state());
      if (racer.end.succeeded()) {
        // A change of no row may have come before the other transaction made that row.
        Map<Sql, Answer> effective = new LinkedHashMap<>(racer.answers);
        effective
            .entrySet()
            .removeIf(
                each -> each.getValue().count() == 0 || each.getKey().text.contains("advisory"));
        committed.add(effective);
      } else if (!racer.end.state().matches(locks ? "40001" : "40001|23...")) {
        throw new Failure("a race fails with " + racer.end.state(), details);
      }
    }
    if (!both.follows(committed, tables)) {
      Collections.reverse(committed);
      if (!both.follows(committed, tables)) {
        throw new Failure(
            locks ? "a lock hides a commit" : "a foreign key differs from the plain engine",
            details);
      }
    }
  }

  private void create() {
    if (created) {
      both.define("drop table owned, owner, seat");
    } else {
      schema.otherTables.addAll(tables);
    }
    created = true;
    String action =
        dice.oneOf(
            "",
            " on delete cascade",
            " on delete set null on update cascade",
            " on update set null");
    String key = dice.oneOf("int", "bigint", "numeric(6, 1)");
    both.define("create table owner (id int primary key, code " + key + " unique, n int)");
    both.define(
        "create table owned (id int primary key, code int references owner ("
            + dice.oneOf("id", "code")
            + ")"
            + action
            + dice.maybe(25, " deferrable initially deferred")
            + ")");
    both.define("create table seat (id int primary key, owner int)");
    both.run(Sql.change("insert into owner values (7, 7, 0), (8, 8, 0)"));
  }

  private void refill() {
    both.run(Sql.change("delete from owned"));
    both.run(Sql.change("delete from owner where id < 7"));
    both.run(Sql.change("insert into owner values (1, 1, 0), (2, 2, 0)"));
    both.run(Sql.change("insert into owned values (1, 2)"));
  }

  /** Locks an owner, counts its seats and adds one. */
  private List<Sql> sale(boolean advisory, boolean mayShare) {
    int owner = dice.percent(85) ? 7 : 8;
    String lock =
        dice.oneOf(
            "select id from owner where id = %d for update",
            "select id from owner where code = %d for " + (mayShare ? "share" : "no key update"),
            "select id from owner where id >= %d order by id limit 1 for update",
            "select a.id from owner a join owner b on a.id = b.code where b.id = %d for update",
            "select * from (select id from owner where id = %d for update) o",
            "update owner set n = n where id = %d",
            "update owner set n = n + 1 where code = %d",
            "update owner set n = 0 where id in (select id from owner where code = %d)");
    List<Sql> statements = new ArrayList<>();
    if (dice.percent(60)) {
      statements.add(Sql.query("select 1"));
    }
    statements.add(Sql.query((advisory ? ADVISORY : lock).formatted(owner)));
    statements.add(Sql.query("select count(*) from seat where owner = " + owner));
    statements.add(Sql.change("insert into seat values (" + ++seats + ", " + owner + ")"));
    return statements;
  }

  private List<Sql> changes() {
    List<Sql> statements = new ArrayList<>(List.of(Sql.query("select 1")));
    for (int left = dice.between(1, 2); left > 0; left--) {
      int owner = dice.percent(75) ? 1 : 2;
      String change =
          dice.oneOf(
              "insert into owned values (" + (++seats + 1) + ", %d)",
              "insert into owned select " + (++seats + 1) + ", id from owner where id = %d",
              "update owned set code = %d where id = 1",
              "delete from owner where id = %d",
              "delete from owner where id in (select id from owner where id = %d)",
              "update owner set id = id + 2, code = code + 2 where id = %d",
              "update owner set n = n + 1 where id = %d");
      statements.add(Sql.change(change.formatted(owner)));
    }
    return statements;
  }
}
