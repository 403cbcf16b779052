package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class BackupSeriesTest extends GroupTest {
  @Test
  void onlyARecentBackupDisplacesTheOldest() throws Exception {
    startOne("");
    List<Path> made = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      group.ok("kv @g put a " + i);
      group.ok("backup @g/replica-0 @all --keep 2");
      made.add(group.path("all/latest").toRealPath());
      Files.writeString(group.path("all/notes"), "not a backup");
      Files.createDirectories(group.path("all/2001-01-01T000000.000Z.unfinished-backup/new"));
    }
    assertThat(group.refused("backup @g/replica-0 @all --keep 0")).contains("at least 1");
    assertThat(group.refused("backup @g/replica-0 @all/latest --keep 1"))
        .contains("is a backup itself");
    group.ok("down @g");
    assertThat(group.refused("backup @g/replica-0 @all --keep 1")).contains("no backup was made");
    assertThat(group.path("all").toFile().list())
        .containsExactlyInAnyOrder(
            "latest", "notes", "" + made.get(1).getFileName(), "" + made.get(2).getFileName());
    restore("@all/latest", "--set-aside");
    assertThat(group.ok("kv @g get a")).contains("2");
  }

  @Test
  void nothingIsDeletedButThisGroupsBackups() throws Exception {
    startOne("");
    group.ok("backup @g/replica-0 @all --keep 1");
    Path ofAnotherGroup = group.path("all/latest").toRealPath();
    group.ok("down @g");
    group.delete("g");
    startOne("");
    assertThat(group.run("backup @g/replica-0 @all --keep 1").err()).contains("another group");
    Path notes = Files.writeString(group.path("all/latest").toRealPath().resolve("notes"), "mine");
    assertThat(group.run("backup @g/replica-0 @all --keep 1").err()).contains("notes");
    assertThat(notes).exists();
    group.ok("log verify " + ofAnotherGroup);

    Files.delete(group.path("all/latest"));
    Files.writeString(group.path("all/latest"), "mine");
    assertThat(group.refused("backup @g/replica-0 @all --keep 1")).contains("is not a link");
    assertThat(group.path("all/latest")).hasContent("mine");
  }

  @Test
  void theOldestMakesRoomBeforeTheCopyButTheLatestStays() throws Exception {
    startOne("");
    for (int i = 0; i < 3; i++) {
      group.ok("backup @g/replica-0 @all --keep 3");
    }
    Path latest = group.path("all/latest").toRealPath();
    // The copy fails, as on a full volume.
    Files.writeString(
        group.path("g/replica-0/data/log-0000000001.seg"),
        "x".repeat(300),
        StandardOpenOption.WRITE);
    for (int keep : List.of(3, 3, 1)) {
      group.refused("backup @g/replica-0 @all --keep " + keep);
      assertThat(group.path("all").toFile().list())
          .contains("latest", "" + latest.getFileName())
          .hasSize(Math.max(2, keep));
    }
  }
}
