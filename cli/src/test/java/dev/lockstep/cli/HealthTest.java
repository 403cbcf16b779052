package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.replica.Condition;
import dev.lockstep.testsupport.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands and the manual rest on the conditions that the replicas find. */
@Tag("integration")
class HealthTest extends KvGroupTest {
  @Test
  void theManualListsEveryCondition() throws Exception {
    String page = Files.readString(Path.of("../docs/operate/health.md"));
    assertThat(Condition.Code.values())
        .allMatch(code ->
            page.contains(
                ("| `" + code + "` | " + code.severity() + " |").toLowerCase(Locale.ROOT)));
  }

  @Test
  void nothingCountsOnAnIdleReplicaThatCannotWrite() throws Exception {
    start("--crash-only --replicas 3", 1000);
    stallTheDiskOfReplica2();
    assertThat(group.run("status @g").out())
        .contains("2 of 3 replicas healthy", "Members to spare: 0.");
    assertThat(group.refused("roll @g --timeout 1")).contains("replicas [2]");
    assertThat(group.refused("view @g --timeout 3 remove 1 --faults 0"))
        .contains("replica 2 (disk_stalled)");
    group.ok("view @g remove 2 --faults 0");
  }

  @Test
  void aRollThatHasBegunWaitsForAMemberAsLongAsItsTimeout() throws Exception {
    start("--crash-only --replicas 3", 1000);
    group.ok("leader move @g 0");
    StringWriter said = new StringWriter();
    PrintWriter out =
        new PrintWriter(said) {
          @Override
          public void write(String text) {
            super.write(text);
            if (text.startsWith("replica 1: takes part")) {
              assertDoesNotThrow(() -> stallTheDiskOfReplica2());
            } else if (text.startsWith("replica 2: waits up to 90 s")) {
              assertDoesNotThrow(() -> group.delete("g/replica-2/data/probe.tmp"));
            }
          }
        };
    String[] roll = group.arguments("roll @g --timeout 90").toArray(String[]::new);

    assertThat(Main.commandLine(roll).setOut(out).setErr(out).execute(roll))
        .as("%s", said)
        .isZero();
    assertThat(said.toString()).contains("replica 2: waits up to 90 s", "replica 2: takes part");
  }

  private void stallTheDiskOfReplica2() throws Exception {
    Files.createDirectory(group.path("g/replica-2/data/probe.tmp"));
    Await.until(
        "the others know",
        () ->
            group.json("status @g").at("/replicas/0/available").toString().equals("[1]")
                && group.run("status @g").out().contains("[disk_stalled]"));
  }

  @Test
  void aFullQuotaShowsAndBlocksNoRemedy() throws Exception {
    start("--replicas 1", 1000);
    write(30, 90_000);
    group.ok("kv @g quota 2MiB");
    Commands.Output status = group.run("status @g");
    assertThat(status.out()).contains("DEGRADED", "[quota_full]");
    assertThat(status.code()).isOne();
    assertThat(group.json("status @g").at("/replicas/0/healthy").asBoolean()).isTrue();
    group.ok("roll @g");
    group.ok("kv @g quota 20MiB");
    group.ok("status @g");
  }

  @Test
  void aRestoreNoticesAReplicaThatRunsWithoutItsFiles() throws Exception {
    start("--replicas 1", 1000);
    group.ok("backup @g/replica-0 @b");
    group.copy("g", "copy");
    Files.move(group.path("copy/replica-0/data"), group.path("old"));
    Files.deleteIfExists(group.path("copy/replica-0/replica.pid"));
    assertThat(group.refused("restore @b @copy --forget-later-decisions")).contains("is running");
  }
}
