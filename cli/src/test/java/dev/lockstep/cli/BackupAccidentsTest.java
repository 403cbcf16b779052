package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.LastBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups and restores lose nothing silently when machines die, or commands are interrupted. */
@Tag("integration")
class BackupAccidentsTest extends KvGroupTest {
  private static final String RESTORE = "restore @b @g --forget-later-decisions ";

  @ParameterizedTest
  @CsvSource({"--replicas 4, 3, true", "--signed, 3, false", "--replicas 3 --crash-only, 2, false"})
  void aLostQuorumKeepsTheLastWrite(String options, int first, boolean hasLeader)
      throws IOException {
    start(options, 10);
    group.ok("down @g --replica " + first);
    write(15, 10);
    group.ok("down @g");
    group.delete("g/replica-" + first, "g/replica-0");
    LostDecision.ofLastCall(group, 1, 0);
    assertThat(group.run("backup @g/replica-1 @b --no-require-recent").err())
        .contains("may lack acknowledged writes");
    String restore = "--accept-unvouched --set-aside --replace 0," + first;
    if (Files.exists(group.path("g/replica-2"))) {
      assertThat(group.refused(RESTORE + restore)).contains("may be made up", "--trust", "--until");
      assertThat(group.refused(RESTORE + restore + " --trust 1")).contains("one of the backups");
      assertThat(group.ok(RESTORE + restore + " --trust @b/. --dry-run"))
          .contains("been a quorum", "data of replica 1 would go to");
      LostDecision.ofLastCall(group, 2, 0);
      group.ok("backup @g/replica-2 @other --no-require-recent");
      assertThat(group.refused(RESTORE + "--survivors @b")).contains("same replica");
      restore += " --survivors @other";
      String advice = group.ok(RESTORE + restore + " --dry-run");
      String until = advice.replaceFirst("(?s).*( --until \\d+) leaves them out.*", "$1");
      assertThat(group.ok(RESTORE + restore + until + " --dry-run"))
          .doesNotContain("have voted up to");
    }

    String said = group.ok(RESTORE + restore);
    assertThat(said).contains("have voted up to", "data of replica 1 goes to");
    assertThat(said.contains("been a quorum")).isEqualTo(options.contains("crash"));
    for (Path replica : ClusterDirectory.open(group.path("g")).replicas()) {
      if (!hasLeader && replica.endsWith("replica-" + (first + 1))) {
        Files.move(replica, group.path("late")); // so that a leader change must find the value
      }
    }
    group.ok("up @g");

    assertAllIsThere();
    write(15, 10);
    group.ok("down @g");
    group.ok("log verify @g/replica-1");
    group.ok("up @g");
    assertAllIsThere();
  }

  @Test
  void backupsOfTwoHistoriesAreNotCombined() throws IOException {
    start("--replicas 3 --crash-only", 1000);
    group.ok("down @g");
    for (int id = 0; id < 3; id++) {
      copy("g/replica-" + id + "/data", "old-" + id);
    }
    for (String backup : List.of("@g/replica-0 @b", "@g/replica-1 @other")) {
      group.ok("up @g");
      write(2, 10);
      group.ok("down @g");
      group.ok("backup --no-require-recent " + backup);
      for (int id = 0; id < 3; id++) {
        group.delete("g/replica-" + id + "/data");
        copy("old-" + id, "g/replica-" + id + "/data");
      }
    }
    for (String option : List.of("--survivors", "--compare-with")) {
      assertThat(group.run(RESTORE + "--set-aside " + option + " @other").out())
          .doesNotContain("The present data");
      assertThat(group.refused(RESTORE + "--set-aside --dry-run " + option + " @other"))
          .contains("hold different decisions");
    }
  }

  private void copy(String from, String to) throws IOException {
    try (Stream<Path> files = Files.walk(group.path(from))) {
      for (Path file : files.toList()) {
        Files.copy(file, group.path(to).resolve(group.path(from).relativize(file)));
      }
    }
  }

  @Test
  void aDeadReplicasBackupSaysThatItIsStale() throws IOException {
    start("", 20);
    write(25, 10);
    Instant before = Instant.now().minusSeconds(60);
    JsonNode monday = group.json("backup @g/replica-3 @monday");
    assertThat(monday.path("recent").asBoolean() && monday.path("vouched").asBoolean()).isTrue();
    assertThat(monday.path("behind").asLong(-1)).isZero();
    assertThat(Instant.parse(monday.path("stateTime").asText())).isAfter(before);
    Instant noted = LastBackup.read(group.path("g/replica-3/data")).orElseThrow();
    assertThat(noted).isAfter(before);
    group.ok("down @g --replica 3");
    write(10, 10);

    JsonNode tuesday = group.json("backup @g/replica-3 @b --no-require-recent");

    assertThat(tuesday.path("behind").asLong()).isGreaterThanOrEqualTo(10);
    for (JsonNode said : List.of(tuesday, group.json("log verify @b"))) {
      assertThat(said.required("recent").asBoolean()).isFalse();
      assertThat(said.required("vouched").asBoolean()).isFalse();
    }
    assertThat(LastBackup.read(group.path("g/replica-3/data"))).contains(noted);
    assertThat(group.refused("backup @g/replica-3 @none")).contains("group is at");
    assertThat(group.path("none")).doesNotExist();
    Files.createDirectories(group.path("g/replica-0/data/last-backup/in-the-way"));
    assertThat(group.run("backup @g/replica-0 @unnoted"))
        .satisfies(done -> assertThat(done.code()).isZero())
        .satisfies(done -> assertThat(done.err()).contains("cannot be written"));
    group.ok("down @g");
    assertThat(group.refused("backup @g/replica-0 @stopped")).contains("--no-require-recent");
    assertThat(
            group
                .json("backup @g/replica-0 @stopped --no-require-recent")
                .required("behind")
                .isNull())
        .isTrue();
    assertThat(group.run("restore @b @g --dry-run --set-aside").out())
        .contains("not known to be recent");
  }

  @Test
  void theFounderAloneDoesNotVouchForAGrownGroup() throws IOException {
    start("--replicas 1", 200);
    write(205, 10);
    assertThat(group.ok("backup @g/replica-0 @early")).contains("Members [0] vouch");
    for (int i = 0; i < 3; i++) {
      group.ok("view @g add");
    }
    group.ok("view @g set-faults 1");
    write(1, 10);
    assertThat(group.run("backup @g/replica-0 @b --no-vouchers").err()).contains("nobody vouches");
    assertThat(group.json("backup @g/replica-0 @new").path("vouchedBy").size()).isGreaterThan(1);
    loseData(0, 1, 2, 3);

    assertThat(group.run("restore @b @g").out()).contains("it takes 2 members of view");
    assertThat(group.run("restore @b @g --forget-later-decisions").err())
        .contains("nothing was restored", "--accept-unvouched");
    assertThat(group.run("restore @early @g").out())
        .contains("ends in view 0", "has other members");
    assertThat(group.run("restore @new @g").out()).doesNotContain("WARNING");
  }

  @Test
  void anInterruptedRestoreServesNothingAndIsFinishedByTheSameCommand() throws IOException {
    start("", 10_000);
    write(3, 10);
    group.ok("backup @g/replica-0 @b");
    group.ok("kv @g put later 1");
    group.ok("down @g");
    group.delete("g/replica-3");
    String restore = RESTORE + "--set-aside --replace 3";
    assertThat(group.refused(RESTORE + "--replace 3")).contains("--set-aside");
    String before = Files.readString(group.path("g/cluster.yaml"));
    group.ok(restore + " --dry-run");
    assertThat(group.path("g/cluster.yaml")).hasContent(before);
    Files.createDirectories(group.path("g/replica-1/data/service.yaml.tmp/in-the-way"));

    group.refused(restore);

    Digest generation = ClusterDirectory.open(group.path("g")).cluster().domains().now();
    for (int id : List.of(1, 2, 4)) {
      assertThat(group.refused("replica @g/replica-" + id + " --service kv"))
          .contains("interrupted");
    }
    group.delete("g/replica-1/data/service.yaml.tmp");
    assertThat(group.ok(restore))
        .contains("Replica 0 is restored already", "Restored replica 1", "Replica 4 is new");
    assertThat(ClusterDirectory.open(group.path("g")).cluster().domains().now())
        .isEqualTo(generation);
    assertThat(group.path("g/replica-1/data/before-restore-1/log.header")).exists();
    assertThat(group.refused(RESTORE)).contains("--set-aside");
    group.ok("up @g");
    assertAllIsThere();
    assertThat(group.run("kv @g get later").code()).isNotZero();
  }

  @Test
  void anInterruptedRestoreIsNotResumedOnceItsDataIsGone() throws IOException {
    start("--replicas 2", 10_000);
    write(1, 10);
    group.ok("backup @g/replica-0 @b");
    group.ok("down @g");
    Files.createDirectories(group.path("g/replica-1/data/service.yaml.tmp/in-the-way"));
    group.refused(RESTORE + "--set-aside");
    Digest generation = ClusterDirectory.open(group.path("g")).cluster().domains().now();
    loseData(0, 1);

    group.ok(RESTORE);

    assertThat(ClusterDirectory.open(group.path("g")).cluster().domains().now())
        .isNotEqualTo(generation);
  }

  @Test
  void aNewVolumeIsRestored() throws IOException {
    startOne("");
    write(1, 10);
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    Path found = Files.createDirectories(group.path("g/replica-0/data/lost+found"));

    restore("@b", "");

    assertAllIsThere();
    assertThat(found).exists();
    assertThat(files("g/replica-0/data", ".*restore.*")).isEmpty();
  }

  @Test
  void rootRestoresForTheReplicasUser() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can give files away");
    startOne("");
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    Path key = group.path("g/replica-0/signing-key.pem");
    UserPrincipal user =
        key.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
    Files.setOwner(key, user);

    group.ok(RESTORE);

    try (Stream<Path> all = Files.walk(group.path("g/replica-0/data"))) {
      assertThat(all).allSatisfy(file -> assertThat(Files.getOwner(file)).isEqualTo(user));
    }
  }
}
