package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.Outcomes;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.server.state.Definition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** One replica without a network, which is given the commands of a log. */
public final class LoneReplica implements AutoCloseable {

  final Engine engine;
  public final SqlService service;
  final LoneCommittee committee;

  /** Why it has stopped, if it has. */
  final List<String> stops = new CopyOnWriteArrayList<>();

  long clockMicros = 1_700_000_000_000_000L;
  long numberFloor;

  LoneReplica(Engine engine, Path data, Set<String> skipped) throws SQLException {
    this.engine = engine;
    Verification verification =
        new Verification(
            0, 1, new byte[0], bytes -> bytes, (id, bytes, signature) -> signature.length > 0);
    service =
        new SqlService(
            0,
            4,
            engine,
            SqlSettings.defaults(),
            verification,
            new SqlService.Observer() {
              @Override
              public void onBroken(String reason) {
                stops.add(reason);
              }

              @Override
              public void onDiverged(String reason) {
                stops.add(reason);
              }
            },
            new Outcomes(data, skipped));
    committee = new LoneCommittee(service, this::order);
  }

  public static LoneReplica start(Path data, String... skipped) throws SQLException {
    return new LoneReplica(Scratch.engine(), data, Set.of(skipped));
  }

  /** The same command at the same position has the same time and seed. */
  SqlReply order(SqlCommand command) throws RefusedException {
    return order(LoneCommittee.CLIENT, command);
  }

  SqlReply order(UUID client, SqlCommand command) throws RefusedException {
    long position = service.commandsDone() + 1;
    MessageContext.BatchContext batch =
        new MessageContext.BatchContext(position, 0, 0, clockMicros + position, position)
            .withNumberFloor(numberFloor);
    return SqlReply.decode(
        service.executeOrdered(
            command.encode(), new MessageContext(batch, client, 1, position, 0)));
  }

  /** Runs and commits each as a transaction; returns the last reply. */
  public SqlReply run(String... statements) throws RefusedException {
    SqlReply last = null;
    for (String sql : statements) {
      last = committee.run(sql);
    }
    return last;
  }

  /** Orders definitions as one transaction, which other replicas have run. */
  SqlReply define(String... statements) throws RefusedException {
    return order(LoneCommittee.definitions(service, statements));
  }

  public String rows(String sql) throws RefusedException {
    StepResult result = ((SqlReply.Result) run(sql)).result().visible();
    assertThat(result.failureOrNull()).isNull();
    return Arrays.deepToString(((StepResult.Done) result).result().rowsOrNull().rows().toArray());
  }

  static PostgresServer startPostgres(Path folder) throws IOException {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    return PostgresServer.start(folder, 0);
  }

  /** On a given server, which ends with the replica. */
  static LoneReplica on(PostgresServer server) throws Exception {
    return new LoneReplica(server.engine(), null, Set.of());
  }

  /** The texts of the definitions that a start repeats. */
  List<String> definitions() {
    return service.workspaces().database().state().definitions().stream()
        .map(Definition::sql)
        .toList();
  }

  /** Reads the database without the order. */
  String read(String sql) throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    try {
      return Arrays.deepToString(
          transaction
              .execute(sql, List.of(), 0, SqlStatement.Keys.NONE)
              .rowsOrNull()
              .rows()
              .toArray());
    } finally {
      transaction.rollback();
    }
  }

  /** Changes the database without the order. */
  public void alter(String sql) throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    transaction.execute(sql, List.of(), 0, SqlStatement.Keys.NONE);
    transaction.commit();
  }

  byte[] checkpoint() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Snapshot snapshot = service.snapshot()) {
      snapshot.writeTo(bytes);
    }
    return bytes.toByteArray();
  }

  void restore(byte[] checkpoint) throws IOException {
    service.restore(new ByteArrayInputStream(checkpoint));
  }

  @Override
  public void close() {
    service.close();
    engine.close();
  }
}
