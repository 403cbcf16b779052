package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A start compares the effects of the log with those of their first execution. */
@Timeout(90)
@Tag("integration")
class ChangedResultsTest extends GroupTest {
  private static final String START_V2 = "replica @g/replica-0 --classpath @v2";

  private void runFirstVersion(String options) throws Exception {
    group.init("--replicas 1 " + options);
    Shop.start(group, Shop.ANY_STEP);
    Shop.build(group, "v2", Shop.STEPS_OF_TEN);
    group.ok("down @g");
  }

  static String acceptance(String refusal) {
    return refusal.replaceFirst("(?s).*( --accept-changed-results \\w+).*", "$1");
  }

  @Test
  void newCodeChangesThePastOnlyIfItIsAcceptedByName() throws Exception {
    runFirstVersion("");
    String refusal = group.refused(START_V2);
    assertThat(refusal).containsPattern("instance \\d+ gives other replies and writes");
    assertThat(group.refused(START_V2 + " --accept-changed-results yes"))
        .contains("16 hexadecimal");
    assertThat(group.refused(START_V2 + " --accept-changed-results " + "0".repeat(16)))
        .isEqualTo(refusal);
    group.ok("up @g");
    assertThat(Shop.highest(group)).isEqualTo(105);

    String accepting = "up @g --classpath @v2" + acceptance(refusal);
    assertThat(group.refused(accepting)).contains("stop the whole group");
    group.ok("down @g");
    group.ok(accepting);
    group.ok("down @g");
    group.ok("up @g");
    assertThat(Shop.highest(group)).isEqualTo(100);
    assertThat(group.ok("status @g")).doesNotContain("gives other");
  }

  @Test
  void signedResultsNeverChange() throws Exception {
    runFirstVersion("");
    String acceptance = acceptance(group.refused(START_V2));
    group.delete("g");
    runFirstVersion("--ledger");
    assertThat(group.refused(START_V2 + acceptance)).contains("cannot be accepted");
    group.ok("up @g");
    assertThat(Shop.highest(group)).isEqualTo(105);
  }

  @Test
  void aRestoreKeepsTheDigests() throws Exception {
    runFirstVersion("");
    Shop.build(group, "v2", Shop.ANY_STEP + " n++;");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    loseData(0);
    group.ok("restore @b @g --forget-later-decisions");
    assertThat(group.refused(START_V2)).contains("gives other writes than");
  }

  @Test
  void unchangedCodeWithOtherRepliesNeedsConsent() throws Exception {
    group.init("--replicas 1");
    Shop.start(group, "reply += System.nanoTime();");
    group.copy("v1", "moved");
    assertThat(group.refused("roll @g --classpath @moved"))
        .contains("other replies", "not deterministic", "--accept-changed-results");
  }

  @Test
  void aRollTriesUnchangedCodeTooAndRefusesOtherWrites() throws Exception {
    group.init("--replicas 1");
    Shop.start(group, "n = System.nanoTime();");
    assertThat(group.refused("roll @g"))
        .contains("nothing was changed", "other writes", "not deterministic");
  }

  @Test
  void aMoveToDiskChangesNoResult() throws Exception {
    startOne("");
    group.ok("kv @g put a 1");
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    restore("@b", "--store disk");
    assertThat(group.ok("status @g")).doesNotContain("gives other");
  }

  @Test
  void replicasWithDifferentCheckpointsCannotAccept() throws Exception {
    group.init("");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 16"));
    Shop.start(group, Shop.ANY_STEP);
    Shop.bid(group, new long[20]);
    group.ok("down @g");
    assertThat(group.refused("up @g --accept-changed-results " + "0".repeat(16)))
        .contains("different checkpoints");
  }

  @Test
  void refusedCodeLeavesNoCheckpoint() throws Exception {
    group.init("--replicas 1");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 24"));
    Shop.start(group, Shop.ANY_STEP);
    Shop.bid(group, new long[30]);
    Shop.bid(group, 7);
    Await.until(
        "a checkpoint", () -> LocalReplica.in(group.path("g/replica-0")).checkpoint() == 24);
    group.ok("down @g");
    group.delete("g/replica-0/data/checkpoint-%019d.ckpt".formatted(24));
    // A later part of the replay, so that the checkpoint has time to be written.
    Shop.build(
        group,
        "v2",
        Shop.ANY_STEP
            + " if (x == 7) { java.util.concurrent.locks.LockSupport.parkNanos(500_000_000); n++; }");
    assertThat(group.refused(START_V2)).contains("gives other");
    assertThat(LocalReplica.in(group.path("g/replica-0")).checkpoint()).isZero();
  }
}
