package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.bench.Bank;
import dev.lockstep.sql.bench.ConsistencyOptions;
import dev.lockstep.sql.bench.ListAppend;
import dev.lockstep.sql.history.SnapshotChecker;
import dev.lockstep.sql.history.SnapshotChecker.Freshness;
import dev.lockstep.sql.history.SnapshotChecker.Verdict;
import dev.lockstep.testsupport.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replicas as processes, killed while transactions run: one after the other, and all at once. What
 * was acknowledged must be there, once.
 */
@Tag("slow")
@Timeout(900)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class ReplicaKillTest {
  /** Killed all at once, replicas serve for only a small part of the time. */
  private static ConsistencyOptions options(boolean all) {
    return new ConsistencyOptions(6, all ? Sizes.of(300, 500) : Sizes.of(600, 2_000), 1);
  }

  @TempDir private Path folder;
  private SqlProcesses shop;

  private void start() throws IOException {
    shop = new SqlProcesses(folder);
    shop.startAll();
    shop.awaitHealth(() -> false);
  }

  @AfterEach
  void end() {
    if (shop != null) {
      shop.close();
    }
  }

  private <T> T whileReplicasAreKilled(boolean all, Callable<T> workload) throws Exception {
    return shop.during(
        workload,
        round -> {
          for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
            if (all || id == round % SqlProcesses.REPLICAS) {
              shop.kill(id);
            }
          }
          shop.startAll();
        });
  }

  @ParameterizedTest(name = "all: {0}")
  @ValueSource(booleans = {false, true})
  void noAppendIsLostOrDoubled(boolean all) throws Exception {
    start();
    Verdict verdict =
        SnapshotChecker.check(
            whileReplicasAreKilled(all, () -> ListAppend.run(shop.database(), options(all))),
            Freshness.REAL_TIME);
    System.out.println(
        "[measured] killed "
            + (all ? "all" : "one by one")
            + ": committed "
            + verdict.committed()
            + ", failed "
            + verdict.failed()
            + ", unknown "
            + verdict.unknown());
    assertThat(verdict.anomalies()).isEmpty();
    assertThat(verdict.committed()).isGreaterThan(50);
    shop.assertDatabasesAreEqual();
  }

  @ParameterizedTest(name = "all: {0}")
  @ValueSource(booleans = {false, true})
  void noTransferIsLostOrDoubled(boolean all) throws Exception {
    start();
    Bank.Report report = whileReplicasAreKilled(all, () -> Bank.run(shop.database(), options(all)));
    assertThat(report.anomalies()).isEmpty();
    shop.assertDatabasesAreEqual();
  }
}
