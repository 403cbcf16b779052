package dev.lockstep.sql.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.bench.Bank;
import dev.lockstep.sql.bench.ConsistencyOptions;
import dev.lockstep.sql.bench.Database;
import dev.lockstep.sql.bench.ListAppend;
import dev.lockstep.sql.history.SnapshotChecker;
import dev.lockstep.sql.history.SnapshotChecker.Freshness;
import dev.lockstep.sql.history.SnapshotChecker.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Replicas that are all correct, and many transactions at a time. */
@Tag("slow")
@Timeout(240)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SnapshotIsolationTest {
  private static final ConsistencyOptions OPTIONS = new ConsistencyOptions(6, 500, 1);

  private static Database database() {
    return Database.of(Clusters.sharedUrl());
  }

  @Test
  void lists() throws Exception {
    Verdict verdict =
        SnapshotChecker.check(ListAppend.run(database(), OPTIONS), Freshness.REAL_TIME);
    assertThat(verdict.anomalies()).isEmpty();
    assertThat(verdict.committed()).isGreaterThan(100);
    assertThat(verdict.unknown()).isZero();
  }

  @Test
  void bank() throws Exception {
    Bank.Report report = Bank.run(database(), OPTIONS);
    assertThat(report.anomalies()).isEmpty();
    assertThat(report.history().calls()).hasSize(500);
  }
}
