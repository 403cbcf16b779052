package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup holds all that its replica has, or fails. */
@Tag("integration")
class WholeBackupTest extends GroupTest {
  @Test
  void noChangedByteOfTheLogShortensABackupSilently() throws Exception {
    group.init("--replicas 1");
    Shop.start(group, Shop.ANY_STEP);
    Shop.bid(group, 1234567, 2);
    group.ok("down @g");
    long last =
        group.json("backup @g/replica-0 @whole --no-require-recent").path("lastDecision").asLong();
    Path segment = group.path("g/replica-0/data/log-0000000001.seg");
    String content = new String(Files.readAllBytes(segment), StandardCharsets.ISO_8859_1);
    int end = content.length();
    while (content.charAt(end - 1) == 0) {
      end--;
    }
    for (int at : new Random(1).ints(12, 0, end).toArray()) {
      flip(segment, at);
      Commands.Output done = group.run("backup --no-require-recent @g/replica-0 @b" + at);
      assertThat(done.code() == 0 ? done.out() : done.err())
          .containsAnyOf("the state after instance " + last + " ", "log-0000000001.seg");
      flip(segment, at);
    }

    flip(segment, content.indexOf("1234567"));
    assertThat(group.refused("backup @g/replica-0 @b"))
        .contains("log-0000000001.seg", "another replica", "--allow-incomplete");
    assertThat(group.path("")).isDirectoryNotContaining("glob:**/b{,.*}");
    assertThat(group.refused("replay @g")).contains("log-0000000001.seg");
    assertThat(group.run("backup @g/replica-0 @b --allow-incomplete --no-require-recent").err())
        .contains("WARNING");
    loseData(0);
    restore("@b", "");
    assertThat(Shop.highest(group)).isEqualTo(105);
  }

  static void flip(Path file, long at) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(at);
      int old = bytes.read();
      bytes.seek(at);
      bytes.write(old ^ 0x10);
    }
  }

  @Test
  void aDeadRunIsClearedAwayAndALiveOneIsNot() throws Exception {
    startOne("--store disk");
    group.ok("kv @g put a 1");
    group.ok("backup @g/replica-0 @b");
    group.copy("b", "b.old");
    // As between the two renames.
    group.copy("b", "b.unfinished-backup/new");
    Files.move(group.path("b"), group.path("b.unfinished-backup/old"));
    try (RandomAccessFile lock =
        new RandomAccessFile(group.path("b.unfinished-backup/lock").toFile(), "rw")) {
      lock.getChannel().lock();
      assertThat(group.refused("backup @g/replica-0 @b")).contains("is running");
    }
    group.ok("backup @g/replica-0 @b");
    assertThat(group.path("b.unfinished-backup")).doesNotExist();
    group.ok("log @b verify");
    group.ok("log @b.old verify");
  }
}
