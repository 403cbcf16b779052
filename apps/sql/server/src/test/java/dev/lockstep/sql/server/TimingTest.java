package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.message.WrittenRows;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One replica does the steps of a transaction before another transaction is committed, one after
 * it, and one at its own commit. All must come to the same, for every pair of transactions.
 */
@Timeout(600)
@Tag("integration")
class TimingTest {
  private static final UUID CLIENT = new UUID(1, 2);
  private static final String UNDONE = "savepoint; UPDATE p SET v = 9 WHERE id = 1; back";
  private static final String CHILD = "INSERT INTO c VALUES (5, 1)";
  private static final String DELETE = "DELETE FROM p WHERE id = 1";
  private static final List<String> ANYWHERE =
      List.of(
          UNDONE,
          CHILD,
          DELETE,
          "UPDATE p SET v = v WHERE id = 1",
          "UPDATE p SET id = 3 WHERE id = 1",
          "UPDATE p SET v = 30 WHERE id = 2",
          "INSERT INTO p VALUES (3, 30)",
          "INSERT INTO p VALUES (1, 10)",
          "INSERT INTO p VALUES (3, 30); DELETE FROM p WHERE id = 3",
          "SELECT v FROM p WHERE id = 1 FOR UPDATE",
          "DELETE FROM c",
          "DELETE FROM p WHERE id = 2",
          "INSERT INTO d VALUES (5, 1)");

  private enum When {
    BEFORE,
    AFTER,
    AT_COMMIT
  }

  private Engine engine;
  private SqlService service;
  private long sequence;
  private final Map<Integer, WrittenRows> written = new HashMap<>();

  @AfterEach
  void end() {
    if (service != null) {
      service.close();
      engine.close();
    }
  }

  @Test
  void some() throws Exception {
    start(Scratch.engine(), "");
    assertThat(differences(List.of(UNDONE, CHILD, DELETE))).isEmpty();
  }

  @Test
  @Tag("slow")
  void all() throws Exception {
    start(Scratch.engine(), "INITIALLY DEFERRED");
    assertThat(
            differences(
                and(
                    "INSERT INTO p VALUES (1, 11) ON CONFLICT DO NOTHING",
                    "INSERT INTO p VALUES (1, 11) ON CONFLICT (id) DO UPDATE SET v = 12")))
        .isEmpty();
  }

  private static List<String> and(String... more) {
    return Stream.concat(ANYWHERE.stream(), Stream.of(more)).toList();
  }

  private void start(Engine on, String kindOfKey) throws Exception {
    engine = on;
    service =
        TestServices.on(
            on,
            new Verification(0, 1, new byte[0], bytes -> bytes, (id, bytes, signature) -> true));
    prepare("CREATE TABLE p (id INT PRIMARY KEY, v INT UNIQUE); CREATE TABLE mark (id INT)");
    prepare("CREATE TABLE c (id INT PRIMARY KEY, p INT REFERENCES p)");
    prepare("CREATE TABLE d (id INT PRIMARY KEY, p INT REFERENCES p " + kindOfKey + ")");
  }

  private List<String> differences(List<String> transactions) throws Exception {
    List<String> found = new ArrayList<>();
    for (String one : transactions) {
      for (String other : transactions.stream().filter(each -> !each.contains(";")).toList()) {
        for (When master : List.of(When.BEFORE, When.AFTER)) {
          List<SqlCommand.Claim> claims = new ArrayList<>();
          written.clear();
          if (!outcome(one, other, master, claims)
              .equals(outcome(one, other, When.AT_COMMIT, claims))) {
            found.add(one + " " + master + " " + other);
          }
        }
      }
    }
    return found;
  }

  private String outcome(String one, String other, When when, List<SqlCommand.Claim> claims)
      throws Exception {
    prepare("DELETE FROM mark; DELETE FROM c; DELETE FROM d; DELETE FROM p");
    prepare("INSERT INTO p VALUES (1, 10), (2, 20); INSERT INTO c VALUES (1, 2)");
    long id = sequence;
    order(new SqlCommand.Begin(id, ""));
    if (when == When.BEFORE) {
      speculate(id, one, claims);
    }
    boolean done = isDone(other);
    if (when == When.AFTER) {
      speculate(id, one, claims);
    }
    SqlReply reply =
        order(new SqlCommand.Commit(id, claims, Map.of(0, new byte[1], 1, new byte[1]), written));
    EngineTransaction reader = engine.begin("", Engine.Patience.SHORT);
    String rows = Dump.report(reader, service.speculation().database().tables());
    reader.rollback();
    return done + " " + (reply instanceof SqlReply.Committed ? "committed" : reply) + rows;
  }

  private void speculate(long id, String transaction, List<SqlCommand.Claim> claims) {
    for (String sql : ("INSERT INTO mark VALUES (1); " + transaction).split("; ")) {
      CompletableFuture<SessionMessage.Answer> answer = new CompletableFuture<>();
      SessionMessage.Operation operation =
          new SessionMessage.Operation(id, 0, claims.size(), true, step(sql));
      service.speculation().operation(CLIENT, operation, 100, answer::complete);
      StepResult result = answer.join().result();
      if (result instanceof StepResult.Wrote wrote && wrote.rows().length > 0) {
        written.put(claims.size(), new WrittenRows(ResultHash.withoutRows(wrote), wrote.rows()));
      }
      claims.add(new SqlCommand.Claim(step(sql), ResultHash.of(result)));
    }
  }

  private static SqlStep step(String sql) {
    return switch (sql) {
      case "savepoint" -> new SqlStep.Savepoint(SqlStep.Savepoint.Action.SET, "s");
      case "back" -> new SqlStep.Savepoint(SqlStep.Savepoint.Action.ROLL_BACK_TO, "s");
      default -> Scratch.step(sql);
    };
  }

  private void prepare(String statements) throws Exception {
    for (String sql : statements.split("; ")) {
      assertThat(isDone(sql)).as(sql).isTrue();
    }
  }

  private boolean isDone(String sql) throws Exception {
    return order(new SqlCommand.ExecuteNow("", step(sql))) instanceof SqlReply.Result reply
        && reply.result().failureOrNull() == null;
  }

  private SqlReply order(SqlCommand command) throws Exception {
    sequence++;
    MessageContext.BatchContext batch =
        new MessageContext.BatchContext(sequence, 0, 0, sequence, 0);
    return SqlReply.decode(
        service.executeOrdered(
            command.encode(), new MessageContext(batch, CLIENT, 1, sequence, 0)));
  }
}
