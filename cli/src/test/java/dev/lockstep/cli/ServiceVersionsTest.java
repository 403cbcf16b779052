package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.testsupport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A service changes its rules at one instance. */
@Timeout(180)
@Tag("integration")
class ServiceVersionsTest extends GroupTest {
  private static final String BY_VERSION =
      Shop.ANY_STEP.replace("x > n", "x >= n + (context.serviceVersion() >= 2 ? 10 : 1)");

  /** Appends the version to the digits of the number. */
  private static final String MIGRATE =
      "host.store().put(KEY, (new String(host.store().get(KEY)) + version).getBytes());";

  private void start(String options) throws Exception {
    group.init(options);
    Shop.start(group, Shop.ANY_STEP);
    Shop.build(group, "v2", BY_VERSION, 1, 2, MIGRATE);
    Shop.build(group, "only2", Shop.STEPS_OF_TEN, 2, 2, "");
  }

  private void awaitCheckpoints(int... replicas) throws Exception {
    for (int id : replicas) {
      Await.until(
          "a checkpoint after the switch",
          () -> {
            Shop.bid(group, 0);
            return LocalReplica.in(group.path("g/replica-" + id)).checkpoint() > 0;
          });
    }
  }

  @Test
  void goingBackIsFreeBeforeTheSwitchAndRefusedAfterIt() throws Exception {
    start("--replicas 1");
    assertThat(group.refused("view @g upgrade-service 2 --force"))
        .contains("replica 0 has version 1", "supervisor");
    assertThat(group.refused("roll @g --classpath @only2")).contains("needs version 1");
    group.ok("roll @g --classpath @v2");
    Shop.bid(group, 106);
    group.ok("roll @g --classpath @v1");
    group.ok("roll @g --classpath @v2");
    assertThat(group.ok("status @g")).contains("(versions 1 to 2)", "runs version 1; ");

    group.ok("view @g upgrade-service");
    assertThat(Shop.highest(group)).isEqualTo(1062);
    Shop.bid(group, 1063);
    assertThat(group.ok("view @g upgrade-service")).contains("already runs version 2");
    assertThat(group.refused("view @g upgrade-service 1")).contains("only switch to a later one");
    assertThat(group.refused("roll @g --classpath @v1")).contains("cannot be undone");
    awaitCheckpoints(0);
    group.ok("down @g");
    assertThat(group.refused("replica @g/replica-0 --classpath @v1")).contains("cannot be undone");
    group.ok("up @g --classpath @only2");
    assertThat(Shop.highest(group)).isEqualTo(1062);
  }

  @Test
  void aMigrationThatThrowsIsFoundFirstAndLosesNothing() throws Exception {
    start("--replicas 1 --founded-under 3");
    Shop.build(
        group,
        "bad",
        BY_VERSION,
        1,
        3,
        MIGRATE + " if (version == 3) throw new IllegalStateException();");
    assertThat(group.refused("roll @g --classpath @bad"))
        .contains("onUpgrade(3) fails", "Shop.java");
    group.ok("roll @g --classpath @bad --no-replay");
    assertThat(group.refused("view @g upgrade-service"))
        .contains("nothing was changed", "onUpgrade(3) fails");
    group.run("view @g upgrade-service --no-replay --timeout 2");
    Await.until("it stops", () -> LocalReplica.in(group.path("g/replica-0")).process().isEmpty());
    Shop.build(group, "v3", BY_VERSION, 1, 3, MIGRATE);
    group.ok("up @g --classpath @v3");
    assertThat(Shop.highest(group)).isEqualTo(10523);
  }

  @Test
  void aMigrationThatFailsAllTheSameLeavesTheOldVersionServing() throws Exception {
    start("--replicas 1");
    Shop.build(group, "bad", BY_VERSION, 1, 2, MIGRATE + " throw new IllegalStateException();");
    group.ok("roll @g --classpath @bad --no-replay");
    assertThat(group.refused("view @g upgrade-service --no-replay"))
        .contains("goes on under version 1");
    Shop.bid(group, 106);
    assertThat(Shop.highest(group)).isEqualTo(106);
    assertThat(group.run("status @g").out()).contains("runs version 1.", "onUpgrade(2) fails");
    awaitCheckpoints(0);
    group.ok("roll @g --classpath @v1");
    Shop.bid(group, 0);
    Shop.build(group, "v3", BY_VERSION, 1, 3, MIGRATE);
    group.ok("roll @g --classpath @v3");
    assertThat(Shop.highest(group)).isEqualTo(106);
    assertThat(group.ok("view @g upgrade-service")).contains("runs version 3");
    assertThat(Shop.highest(group)).isEqualTo(10623);
  }

  @Test
  void aNewGroupStartsAtTheVersionOfItsCode() throws Exception {
    Shop.build(group, "v2", BY_VERSION, 1, 2, "");
    group.init("--replicas 1");
    assertThat(group.ok("up @g --service shop.Shop --classpath @v2")).contains("runs version 2");
    Shop.bid(group, 100, 105);
    assertThat(Shop.highest(group)).isEqualTo(100);
  }

  @Test
  void aGroupIsFoundedAtALaterVersion() throws Exception {
    Shop.build(group, "only2", BY_VERSION, 2, 2, MIGRATE);
    group.init("--replicas 1");
    assertThat(group.refused("replica @g/replica-0 --service shop.Shop --classpath @only2"))
        .contains("--parameter lockstep.service-version=2");
    group.delete("g");
    assertThat(group.refused("init @g --parameter lockstep.service-version=0")).contains("from 1");
    group.init("--replicas 1 --parameter lockstep.service-version=2");
    group.ok("up @g --service shop.Shop --classpath @only2");
    Shop.bid(group, 100, 105);
    assertThat(Shop.highest(group)).isEqualTo(100);
  }

  @Test
  @Tag("slow")
  void aLedgerFollowsTheSwitchThroughAuditTransferAndRestore() throws Exception {
    start("--ledger --store disk --parameter ledger.auditors=all");
    group.ok("roll @g --classpath @v2");
    group.ok("backup @g/replica-0 @before");
    group.ok("down @g --replica 3");
    group.ok("up @g --classpath @v1");
    group.ok("view @g upgrade-service --propose @p");
    assertThat(group.approve("@g", "@p"))
        .contains("+ service version 2")
        .doesNotContain("ViewChange[");
    assertThat(group.refused("view @g submit @p")).contains("replica 3 has version 1");
    group.ok("view @g submit @p --force");
    Await.until(
        "old code stops", () -> LocalReplica.in(group.path("g/replica-3")).process().isEmpty());
    group.ok("up @g --classpath @v2");
    Shop.bid(group, 500, 1053, 1062);
    group.ok("trust @g @trust");
    group.ok("ledger mirror @g @m --commands");
    String audit = "ledger audit @m --trust @trust --service shop.Shop --classpath ";
    group.ok(audit + "@v2");
    Commands.Output outdated = group.run(audit + "@v1");
    assertThat(outdated.code()).isIn(1, 2);
    assertThat(outdated.err())
        .matches("Keeping the service's state .*\\Rlockstep: .*needs version 2.*\\R");

    awaitCheckpoints(0, 1, 2, 3);
    group.ok("roll @g --classpath @only2");
    group.ok("view @g replace 0");
    group.ok("down @g --replica 1");
    assertThat(Shop.highest(group)).isEqualTo(1062);

    loseData(1, 2, 3, 4);
    assertThat(restore("@before", "")).contains("service version 2");
    Shop.bid(group, 1053);
    assertThat(Shop.highest(group)).isEqualTo(1052);
  }

  @Test
  void otherCodeMayRepeatASwitchThatARestoreHasUndone() throws Exception {
    start("--replicas 1");
    group.ok("manager-keygen @g a");
    group.ok("manager-keygen @g b");
    group.ok("view @g set-managers @g/manager-a/public.yaml @g/manager-b/public.yaml --needed 2");
    group.ok("backup @g/replica-0 @before");
    group.ok("roll @g --classpath @v2");
    group.ok("view @g upgrade-service");
    assertThat(ClusterDirectory.open(group.path("g")).view().build()).isPresent();

    loseData(0);
    group.ok("restore @before @g --forget-later-decisions");

    assertThat(ClusterDirectory.open(group.path("g")).view().build()).isEmpty();
  }
}
