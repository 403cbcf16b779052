package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.sql.bench.Database;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Four replicas of a replicated database as processes, to do harm to. */
final class SqlProcesses implements AutoCloseable {
  static final int REPLICAS = 4;

  /** With those that join. */
  private static final int REPLICAS_MAX = REPLICAS + 6;

  private static final long HEALTHY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The tables that the workloads write once their setup is over. */
  private static final List<String> WORKLOAD_TABLES = List.of("lockstep_ledger", "lockstep_lists");

  private final Path folder;
  private final Path directory;
  private final List<String> javaOptions;
  private final Process[] replicas = new Process[REPLICAS_MAX];

  /** Makes the folder of a cluster; nothing runs yet. */
  SqlProcesses(Path folder, String... javaOptions) throws IOException {
    this.javaOptions = List.of(javaOptions);
    this.folder = folder;
    directory = folder.resolve("shop");
    Commands.Output made =
        Commands.run("sql", "init", directory.toString(), "--base-port=" + TestGroup.freePorts());

    assertThat(made.code()).as(made.err()).isZero();
  }

  /** The folder of a replica. */
  Path replica(int id) {
    return directory.resolve("replica-" + id);
  }

  /** The process of a replica. */
  Process process(int id) {
    return replicas[id];
  }

  /** Starts a replica. */
  void start(int id) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx300m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "dev.lockstep.cli.Main",
                "replica",
                replica(id).toString()));
    command.addAll(1, javaOptions);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()));
    replicas[id] = builder.start();
  }

  Path log(int id) {
    return folder.resolve("replica-" + id + ".log");
  }

  /** Waits until a replica has said something. */
  void awaitInLog(int id, String text) throws IOException {
    Await.until("replica " + id + " says " + text, () -> Files.readString(log(id)).contains(text));
  }

  /** Starts all that do not run. */
  void startAll() throws IOException {
    for (int id = 0; id < REPLICAS; id++) {
      if (replicas[id] == null || !replicas[id].isAlive()) {
        start(id);
      }
    }
  }

  /** Kills a replica, as {@code kill -9} does. */
  void kill(int id) {
    if (replicas[id] != null) {
      replicas[id].destroyForcibly().onExit().join();
    }
  }

  /** Waits until all replicas take part, or there is no reason any more to wait. */
  void awaitHealth(BooleanSupplier noMatter) {
    Await.until(
        "healthy replicas",
        () ->
            noMatter.getAsBoolean()
                || Commands.run("sql", "status", directory.toString()).code() == 0,
        this::logBytes);
  }

  private long logBytes() {
    return IntStream.range(0, REPLICAS).mapToLong(id -> log(id).toFile().length()).sum();
  }

  /**
   * Waits until the databases serve. Replicas take part before they have done again what their logs
   * hold; who kills them then keeps them from ever getting further.
   */
  private void awaitService(BooleanSupplier noMatter) {
    Await.until(
        "a transaction", () -> noMatter.getAsBoolean() || commits("SELECT 1"), this::logBytes);
  }

  /** Runs statements as one transaction. */
  void commit(String sql) throws SQLException {
    try (Connection connection = database().connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
      connection.commit();
    }
  }

  private boolean commits(String sql) {
    try {
      commit(sql);
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  /** The replica that leads, as the first one reports it. */
  int leader() {
    Matcher leader =
        Pattern.compile("\"leader\" ?: ?(\\d+)")
            .matcher(Commands.run("sql", "status", directory.toString(), "--json").out());
    assertThat(leader.find()).isTrue();
    return Integer.parseInt(leader.group(1));
  }

  /** Does harm. */
  interface Harm {
    /**
     * Does it once more.
     *
     * @param round from 0
     */
    void round(int round) throws Exception;
  }

  /**
   * Does harm again and again once a workload has been set up. It gets some healthy time in
   * between. That time grows, because on a slow machine a cold replica does next to nothing in its
   * first second.
   */
  <T> T during(Callable<T> workload, Harm harm) throws Exception {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      Future<T> result = thread.submit(workload);
      Await.until(
          "the workload has begun",
          () ->
              result.isDone()
                  || WORKLOAD_TABLES.stream()
                      .anyMatch(table -> commits("SELECT 1 / count(*) FROM " + table)));
      for (int round = 0; !result.isDone(); round++) {
        harm.round(round);
        awaitHealth(result::isDone);
        awaitService(result::isDone);
        long end = System.nanoTime() + (round + 1) * HEALTHY_NANOS;
        while (!result.isDone() && System.nanoTime() < end) {
          Thread.sleep(50);
        }
      }
      return result.get();
    } finally {
      thread.shutdownNow();
    }
  }

  Database database() {
    return Database.of("jdbc:lockstep:" + directory + "?timeoutMillis=20000");
  }

  void assertDatabasesAreEqual() {
    awaitHealth(() -> false);
    Commands.Output verified = Commands.run("sql", "verify", directory.toString());
    // A replica is healthy when it has the order; its database may still be doing the commands
    // again.
    for (int i = 0; i < 6 && verified.out().contains("did not answer"); i++) {
      verified = Commands.run("sql", "verify", directory.toString());
    }
    assertThat(verified.code()).as(verified.out() + verified.err()).isZero();
  }

  @Override
  public void close() {
    if (Files.exists(replica(REPLICAS))) {
      Commands.run("sql", "down", directory.toString()); // those that 'view' has started
    }
    for (int id = 0; id < REPLICAS_MAX; id++) {
      kill(id);
      endDatabase(id);
    }
  }

  /** The database of a killed replica takes a moment to stop. */
  private void endDatabase(int id) {
    try {
      PostgresServer.stop(replica(id).resolve("database"));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
