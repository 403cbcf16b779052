package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.testkit.RecordedHistory;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** New code is tried on a copy of the history before anything is stopped. */
@Timeout(120)
@Tag("integration")
class ReplayCommandTest extends GroupTest {
  private static final String WITH_RESET = Shop.ANY_STEP + " if (x < 0) n = 0;";

  private void dropDigests() throws IOException {
    group.delete("g/replica-0/data/effects-000000000000000.dig");
  }

  private void assertRefused(String line) {
    Commands.Output done = group.run(line);
    assertThat(done.code()).isOne();
    assertThat(done.err()).hasLineCount(1).contains("gives other", "code has changed");
    assertThat(done.out()).doesNotContain("started");
    assertThat(group.path("g/replica-0")).isDirectoryNotContaining("glob:**/lockstep-replay-*");
  }

  @Test
  void aRollRefusesCodeThatChangesThePastInEitherDirection() throws Exception {
    group.init("--replicas 1");
    Shop.start(group, Shop.ANY_STEP);
    Shop.build(group, "v2", WITH_RESET);
    assertThat(group.ok("roll @g --classpath @v2")).contains("keep their effects");
    Shop.bid(group, -1);
    assertRefused("roll @g --classpath @v1");
    Shop.build(group, "v2", Shop.STEPS_OF_TEN);
    assertRefused("roll @g");
    assertThat(Shop.highest(group)).isZero();
  }

  @Test
  void theEarlierCodeSuppliesMissingDigests() throws Exception {
    group.init("--replicas 1");
    Shop.start(group, Shop.ANY_STEP);
    Shop.build(group, "v2", Shop.STEPS_OF_TEN);
    group.ok("down @g");
    dropDigests();
    assertRefused("up @g --classpath @v2");
    assertThat(group.refused("replay @g")).contains("nothing was compared");
    Files.move(group.path("v1"), group.path("kept"));
    assertThat(group.refused("replay @g --classpath @v2")).contains("--earlier-classpath");
    assertRefused("replay @g --classpath @v2 --earlier-classpath @kept");
    assertThat(group.ok("up @g --classpath @kept")).contains("NOT CHECKED");
  }

  @Test
  void theTestKitAndTheCommandReplayABackup() throws Exception {
    group.init("--replicas 1");
    assertThat(group.refused("replay @g")).contains("has a history");
    assertThat(group.refused("replay @nowhere")).contains("neither");
    group.ok("up @g --service echo");
    assertThat(group.ok("replay @g")).contains("Nothing has been decided");
    group.ok("roll @g --service kv --change-service");
    group.ok("kv @g put a 1");
    group.ok("down @g");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    group.ok("replay @b");
    assertRefused("replay @b --service echo");
    assertThat(group.refused("replay @b --service no.Such")).contains("no.Such");
    RecordedHistory.verify(group.path("b"), KeyValueService::new);
    assertThatThrownBy(() -> RecordedHistory.verify(group.path("b"), host -> new SilentService()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("gives other replies");
    dropDigests();
    assertThatThrownBy(
            () -> RecordedHistory.verify(group.path("g/replica-0"), KeyValueService::new))
        .hasMessageContaining("nothing was compared");
    group.delete("b/state/effects-000000000000000.dig");
    assertThat(group.refused("replay @b")).contains("not a complete backup");
  }

  @Test
  @Tag("slow")
  void aLedgerOnDiskIsReplayedFromItsCheckpointsAndAcrossViews() throws Exception {
    group.init("--ledger --store disk");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 64"));
    Shop.start(group, Shop.ANY_STEP);
    Shop.bid(group, new long[70]);
    group.ok("view @g replace 0");
    Shop.bid(group, 106);
    Shop.build(group, "v2", Shop.STEPS_OF_TEN);
    assertRefused("roll @g --classpath @v2");
    Shop.build(group, "v3", WITH_RESET);
    group.ok("backup @g/replica-4 @b");
    group.ok("replay @b --classpath @v3");
    assertThat(group.ok("roll @g --classpath @v3")).contains("from the checkpoint");
    assertThat(Shop.highest(group)).isEqualTo(106);
  }

  @Test
  void aChangeThatOnlyTheFieldsShowIsRefused() throws Exception {
    group.init("--replicas 1");
    Shop.buildWithField(group, "v1", "n += x;");
    Shop.buildWithField(group, "same", "n = x + n;");
    Shop.buildWithField(group, "v2", "n += x - 1;");
    group.ok("up @g --service shop.Shop --classpath @v1");
    Shop.bid(group, 10, 10);
    assertRefused("roll @g --classpath @v2");
    assertThat(group.refused("roll @g --classpath @v2 --no-replay"))
        .contains("runs its earlier code again");
    group.ok("roll @g --classpath @same");
    assertThat(Shop.highest(group)).isEqualTo(20);
    group.ok("down @g");
    String refusal = group.refused("replica @g/replica-0 --classpath @v2");
    group.ok("up @g --classpath @v2" + ChangedResultsTest.acceptance(refusal));
    assertThat(Shop.highest(group)).isEqualTo(18);
  }

  @Test
  void theEarlierCodeIsNotGivenTheCommandThatEndedIt() throws Exception {
    group.init("--replicas 1");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 16"));
    String tellsInstance = "reply = Long.toString(context.instance());";
    Shop.build(
        group,
        "v1",
        tellsInstance
            + "if (x == 2) { new java.io.File(\""
            + group.path("ran")
            + "\").mkdir(); throw new InternalError(); }");
    Shop.build(group, "v2", tellsInstance);
    group.ok("up @g --service shop.Shop --classpath @v1");
    LocalReplica replica = LocalReplica.in(group.path("g/replica-0"));
    try (ServiceProxy proxy = Shop.connect(group)) {
      for (long instance = 0; instance < 16; ) {
        instance =
            Long.parseLong(
                new String(proxy.invokeOrdered(new byte[] {'1'}), StandardCharsets.UTF_8));
      }
      Await.until("a checkpoint", () -> replica.checkpoint() == 16);
      proxy.invokeOrderedAsync(new byte[] {'2'});
      Await.until("it ends", () -> replica.process().isEmpty());
    }
    group.delete("ran");
    group.ok("up @g --classpath @v2");
    assertThat(group.path("ran")).doesNotExist();
  }
}
