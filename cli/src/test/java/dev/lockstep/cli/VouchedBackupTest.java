package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.lockstep.cli.fixtures.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No single replica chooses the state that a group is restored to. */
@Tag("integration")
class VouchedBackupTest extends KvGroupTest {
  private void forgeKey(String folder) throws Exception {
    List<Path> checkpoints = files(folder, ".*ckpt");
    Path newest = checkpoints.get(checkpoints.size() - 1);
    Forgery.change(newest, Files.readString(newest, ISO_8859_1).indexOf("key-0001") + 14);
  }

  @Test
  void membersVouchForTheTrueStateOnly() throws Exception {
    start("", 20);
    write(30, 10);
    group.ok("down @g --replica 3");
    forgeKey("g/replica-3/data");
    assertThat(group.run("backup @g/replica-3 @forged --no-require-recent").err())
        .contains("nobody vouches", "not running");
    group.ok("backup @g/replica-1 @one --no-vouchers");
    group.ok("backup @g/replica-2 @two --no-vouchers");
    assertThat(group.json("backup @g/replica-0 @b").path("vouchedBy").size()).isGreaterThan(1);
    group.ok("up @g");
    assertThat(group.refused("backup @g/replica-3 @none")).contains("another state");
    loseData(0, 1, 2, 3);

    assertThat(group.run("restore @forged @g").out()).contains("nobody vouches");
    assertThat(group.refused("restore @forged @g --compare-with @one"))
        .contains("different states");
    assertThat(group.refused("restore @one @g --compare-with @one")).contains("same replica");
    assertThat(group.run("restore @one @g --compare-with @two").out())
        .contains("replicas [1, 2] hold the same state");
    group.copy("b", "changed");
    forgeKey("changed/state");
    assertThat(group.refused("restore @changed @g --forget-later-decisions"))
        .contains("not the one that the members have signed");
    group.copy("g/cluster.yaml", "before/cluster.yaml");
    assertThat(restore("@b", "--replace 3")).contains("vouch for its checkpoint");
    assertAllIsThere();

    // A backup that brings its own members proves nothing to a folder that does not know them.
    assertThat(group.ok("backup @g/replica-4 @later")).contains("vouch for its checkpoint");
    assertThat(group.run("restore @later @before --replace 0").out())
        .contains("nobody vouches", "does not confirm");
  }

  @Test
  void aChangedByteGivesTheWholeStateOrAnError() throws Exception {
    changeBytes(12);
  }

  @Test
  @Timeout(1200)
  @Tag("release")
  void soDoManyMore() throws Exception {
    changeBytes(400);
  }

  private void changeBytes(int count) throws Exception {
    start("--replicas 1", 20);
    write(28, 10);
    group.ok("backup @g/replica-0 @whole");
    group.ok("down @g");
    group.copy("g", "original");
    Random random = new Random(count);
    int restored = 0;
    for (int i = 0; i < count; i++) {
      group.delete("g");
      group.copy("original", "g");
      boolean inBackup = i % 2 == 0;
      if (inBackup) {
        group.copy("whole", "b" + i);
      }
      String change =
          changeByte(group.path(inBackup ? "b" + i : "g/replica-0/data"), i % 4 < 2, random);
      if (inBackup || succeeds("backup --no-require-recent @g/replica-0 @b" + i, change)) {
        group.delete("g/replica-0/data");
        if (succeeds("restore @b" + i + " @g --forget-later-decisions --accept-unvouched", change)
            && succeeds("up @g", change)) {
          assertThatCode(this::assertAllIsThere).as(change).doesNotThrowAnyException();
          restored++;
        }
        group.run("down @g");
      }
    }
    assertThat(restored).isBetween(1, count - 1);
  }

  private boolean succeeds(String command, String change) {
    Commands.Output done = group.run(command);
    assertThat(done.code())
        .as("%s after %s: %s", command, change, done.err())
        .isNotEqualTo(Main.INTERNAL_ERROR);
    return done.code() == 0;
  }

  private static String changeByte(Path folder, boolean withChecksums, Random random)
      throws Exception {
    List<Path> files;
    try (Stream<Path> all = Files.walk(folder)) {
      files =
          all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
              .sorted()
              .flatMap(file ->
                  Collections.nCopies(file.toString().matches(".*(seg|ckpt)") ? 5 : 1, file)
                      .stream())
              .toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    int at = random.nextInt(used);
    if (withChecksums) {
      Forgery.change(file, at);
    } else {
      WholeBackupTest.flip(file, at);
    }
    return "byte " + at + " of " + file;
  }
}
