package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.Outcomes;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresEngine;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.server.state.Definition;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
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

  final RollingStore store = RollingStore.onHeap();
  final Storage storage;
  final Verification verification =
      new Verification(
          0, 1, new byte[0], bytes -> bytes, (id, bytes, signature) -> signature.length > 0);

  /** The service's. */
  final Path folder;

  private List<Logged> log = new ArrayList<>();

  private record Logged(SqlCommand command, MessageContext context) {}

  LoneReplica(Engine engine, Path data, Set<String> skipped) throws SQLException {
    this(engine, data, skipped, newFolder());
  }

  private LoneReplica(Engine engine, Path data, Set<String> skipped, Path folder)
      throws SQLException {
    this.engine = engine;
    this.folder = folder;
    storage = Storage.of(store, folder);
    service =
        new SqlService(
            0,
            4,
            engine,
            storage,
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

  private static Path newFolder() {
    try {
      return Files.createTempDirectory("lockstep-lone-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
    log.add(new Logged(command, new MessageContext(batch, client, 1, position, 0)));
    return execute(log.getLast());
  }

  private SqlReply execute(Logged logged) throws RefusedException {
    MessageContext was = logged.context;
    try {
      return SqlReply.decode(
          service.executeOrdered(
              logged.command.encode(),
              new MessageContext(was.batch(), was.client(), 1, was.sequence(), 0)));
    } catch (InternalError stopped) {
      return new SqlReply.Broken(0);
    }
  }

  /** An engine whose closing leaves the database as it is. */
  static Engine engineThatLeaves(PostgresServer server) {
    PostgresEngine.Address address = server.engine().address();
    return new PostgresEngine(address.url(), address.user(), address.password());
  }

  /** Closes it, and starts another on its folder from one of its checkpoints, or from none. */
  LoneReplica restart(Engine next, byte[] checkpoint) throws SQLException, IOException {
    service.close();
    engine.close();
    LoneReplica again = new LoneReplica(next, null, Set.of(), folder);
    again.log = log;
    again.committee.transaction = committee.transaction;
    if (checkpoint != null) {
      again.load(checkpoint);
    }
    return again;
  }

  /** Executes the rest of its log. */
  void replay() throws RefusedException {
    for (Logged each : log) {
      if (each.context.sequence() > service.commandsDone()) {
        execute(each);
      }
    }
  }

  /** Runs and commits a change whose rows count as too many for an effect. */
  SqlReply runLarge(String sql) throws RefusedException {
    SessionMessage.Reply reply = committee.lead(sql, 1000);
    assertThat(reply.result().failureOrNull()).isNull();
    SqlReply outcome = order(LoneCommittee.commitOf(reply));
    return outcome instanceof SqlReply.Committed ? new SqlReply.Result(reply.result()) : outcome;
  }

  void setQuota(long bytes) {
    storage.quota().load(ByteBuffer.allocate(2 * Long.BYTES).putLong(1).putLong(bytes).array());
  }

  /** The engine has the rows that the store has. */
  void assertUndamaged() throws InterruptedException {
    service.damageScan().scan();
    assertThat(stops).isEmpty();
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

  /** The texts of the definitions that a rebuild repeats. */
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

  /** The service's snapshot, and the entries of its store. */
  byte[] checkpoint() throws IOException {
    return checkpointOf(service.snapshot());
  }

  byte[] checkpointOf(Snapshot snapshot) throws IOException {
    ByteArrayOutputStream own = new ByteArrayOutputStream();
    try (snapshot) {
      snapshot.writeTo(own);
    }
    ByteWriter out = new ByteWriter().bytes(own.toByteArray());
    store.scan(null, null, (key, value) -> out.bytes(key).bytes(value) != null);
    return out.toByteArray();
  }

  private void load(byte[] checkpoint) throws IOException {
    ByteReader in = new ByteReader(checkpoint);
    try {
      byte[] own = in.bytes(Integer.MAX_VALUE);
      store.clear();
      while (in.hasMore()) {
        store.put(in.bytes(Integer.MAX_VALUE), in.bytes(Integer.MAX_VALUE));
      }
      service.restore(new ByteArrayInputStream(own));
    } catch (RefusedException e) {
      throw new IOException(e);
    }
  }

  /** Takes up the checkpoint of another replica, and leaves it unverified. */
  void install(byte[] checkpoint) throws IOException {
    service.onUnverified();
    load(checkpoint);
  }

  /** Rebuilds the database from a checkpoint. */
  void restore(byte[] checkpoint) throws IOException {
    install(checkpoint);
    service.onVerified();
  }

  @Override
  public void close() {
    service.close();
    engine.close();
    try {
      Supervisor.empty(folder);
      Files.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
