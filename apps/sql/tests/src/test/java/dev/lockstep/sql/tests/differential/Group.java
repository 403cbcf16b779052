package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.client.SqlVerification;
import dev.lockstep.sql.jdbc.LockstepDriver;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Four replicas in this JVM with logs on disk, and a JDBC connection to them. */
final class Group implements Subject {
  static final int REPLICAS = 4;

  /** Small, so that a restart loads recent rows from a checkpoint and replays little of the log. */
  private static final int CHECKPOINT_PERIOD = 48;

  private static final long READY_NANOS = TimeUnit.SECONDS.toNanos(180);

  private final String name = "differential-" + UUID.randomUUID();
  private final LocalSqlCluster cluster;
  private final Connection connection;
  private final ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor();

  Group(Engines engines) throws SQLException {

    cluster =
        LocalSqlCluster.builder()
            .engine(engines::forReplica)
            .folder(engines.newFolder())
            .checkpointPeriod(CHECKPOINT_PERIOD)
            .start();
    LockstepDriver.name(name, cluster.client());
    connection = connect().orElseThrow();
    Thread caller = Thread.currentThread();
    watchdog.scheduleWithFixedDelay(
        () -> interruptIfStopped(caller), 200, 200, TimeUnit.MILLISECONDS);
  }

  /** Without this, a call to a group whose replicas have stopped would wait for its timeout. */
  private void interruptIfStopped(Thread caller) {
    if (!cluster.endings().isEmpty()) {
      caller.interrupt();
      watchdog.shutdown();
    }
  }

  @Override
  public Connection connection() {
    return connection;
  }

  @Override
  public Optional<Connection> connect() throws SQLException {
    return Optional.of(
        DriverManager.getConnection("jdbc:lockstep:@" + name + "?prepareThreshold=0"));
  }

  @Override
  public void checkpoint() throws SQLException {
    try {
      cluster.checkpoint();
    } catch (IllegalStateException e) {
      throw new Failure("a replica stores no checkpoint", e.getMessage());
    }
  }

  @Override
  public void verify() throws SQLException {
    SqlVerification found = LocalSqlCluster.compareAll(cluster.client());
    if (!found.isEqual()) {
      throw new Failure(
          found.silent().isEmpty() ? "replicas differ" : "a replica does not answer",
          found.toString());
    }
  }

  @Override
  public void restart(Restart kind, int replica) {
    List<Integer> chosen =
        kind == Restart.ALL ? IntStream.range(0, REPLICAS).boxed().toList() : List.of(replica);
    chosen.forEach(kind == Restart.WIPE ? cluster::kill : cluster::stop);
    try {
      chosen.forEach(cluster::restart);
    } catch (UncheckedIOException e) {
      throw new Failure(
          "a replica does not start: " + Report.pattern(e.getMessage()), e.getMessage());
    }
    long since = System.nanoTime();
    for (int id = 0; id < REPLICAS; id++) {
      while (!cluster.replica(id).replica().status().isHealthy()) {
        checkRunning();
        if (System.nanoTime() - since > READY_NANOS) {
          throw new Failure(
              "a replica is not ready after a restart",
              cluster.replica(id).replica().status().toString());
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
    }
  }

  @Override
  public void checkRunning() {
    List<String> endings = cluster.endings();
    if (!endings.isEmpty()) {
      throw new Failure("a replica stopped: " + Report.pattern(endings.get(0)), endings.get(0));
    }
  }

  @Override
  public void close() {
    watchdog.shutdownNow();
    while (!watchdog.isTerminated()) {
      Thread.yield();
    }
    Thread.interrupted();
    LockstepDriver.forget(name);
    // Closes the connection's session too.
    cluster.close();
  }
}
