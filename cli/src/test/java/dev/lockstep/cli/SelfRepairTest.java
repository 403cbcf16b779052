package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testsupport.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data survives while one good copy of each part exists. */
@Tag("integration")
class SelfRepairTest extends KvGroupTest {
  private static final String SPEED = "lockstep.scrub-speed";

  @AfterEach
  void slowDown() {
    System.clearProperty(SPEED);
  }

  private static String data(int id) {
    return "g/replica-" + id + "/data";
  }

  @Test
  void eachOfFourLogsHasTheOnlyCopyOfOneDecision() throws Exception {
    start("", 1000);
    write(30, 10);
    group.ok("down @g");
    for (int id = 0; id < 4; id++) {
      for (int other = 1; other < 4; other++) {
        flip(files(data(id), ".*seg").get(0), "key-000" + (id + other) % 4);
      }
    }
    group.ok("up @g");
    assertAllIsThere();
    assertThat(logged()).contains("log-0000000001.seg is damaged").doesNotContain("votes are lost");
    group.ok("log @g/replica-0 verify");

    // Two peers offer a forged decision, with checksums that fit.
    group.ok("down @g --replica 0");
    flip(files(data(0), ".*seg").get(0), "key-0009");
    for (int id : List.of(1, 2)) {
      Path segment = files(data(id), ".*seg").get(0);
      Forgery.change(segment, Files.readString(segment, ISO_8859_1).indexOf("key-0009"));
    }
    group.ok("up @g");
    group.ok("log @g/replica-0 verify");
  }

  @Test
  @Tag("slow")
  void aDecisionThatAllHaveDroppedCostsNoVotes() throws Exception {
    start("", 20);
    write(5, 10);
    group.ok("down @g --replica 3");
    write(280, 90_000);
    flip(files(data(3), ".*seg").get(0), "key-0001");
    loseData(0);
    group.ok("up @g --service kv");
    assertAllIsThere();
    assertThat(logged())
        .contains("no peer has the decision")
        .doesNotContain("replica 3: its votes");
  }

  @Test
  @Tag("slow")
  void decisionsOfPastViewsComeBackWhenAllFoundersHaveLeft() throws Exception {
    start("", 100_000);
    write(10, 10);
    for (int id = 0; id < 4; id++) {
      group.ok("view @g replace " + id);
    }
    group.ok("down @g");
    for (int id = 4; id < 8; id++) {
      flip(files(data(id), ".*seg").get(0), "key-000" + id);
    }
    group.ok("up @g");
    assertAllIsThere();
    assertThat(logged()).contains("seg is damaged");
    group.ok("log @g/replica-4 verify");
    Await.until("health", () -> group.run("status @g").out().contains("Members to spare: 1."));
  }

  /** Those that all replicas have. */
  private List<String> sharedPieces() throws IOException {
    return files(data(0) + "/pieces", "\\w+").stream()
        .map(file -> "/pieces/" + file.getFileName())
        .filter(
            name -> IntStream.range(1, 4).allMatch(id -> Files.exists(group.path(data(id) + name))))
        .toList();
  }

  @Test
  @Tag("slow")
  void piecesComeBackAtAStartAndWhileRunning() throws Exception {
    start("--store disk", 20);
    write(250, 90_000);
    write(45, 1);
    group.ok("down @g");
    List<String> pieces = sharedPieces();
    for (int id = 0; id < 4; id++) {
      for (int other = 1; other < 4; other++) {
        group.delete(data(id) + pieces.get((id + other) % 4));
      }
    }
    // As release 0.4 leaves a replica that lacked a piece.
    for (Path file : files(data(0), ".*ckpt")) {
      Files.move(file, Path.of(file + ".damaged"));
    }
    System.setProperty(SPEED, "20");
    group.ok("up @g");
    assertAllIsThere();
    assertThat(logged()).doesNotContain("state transfer");

    group.delete(data(2) + "/pieces");
    Await.until("the folder", () -> sharedPieces().containsAll(pieces));

    String last = pieces.get(5);
    Files.move(group.path(data(0) + last), group.path("kept"));
    group.delete(data(1) + last, data(2) + last, data(3) + last);
    Await.until("a warning", () -> group.run("status @g").out().contains(last));
    Files.move(group.path("kept"), group.path(data(0) + last));
    Await.until("the repair", () -> sharedPieces().contains(last));
    Await.until("no warning", () -> !group.run("status @g").out().contains("damaged"));
  }

  @Test
  void aRunningReplicaReplacesWhatNobodyElseHas() throws Exception {
    System.setProperty(SPEED, "100");
    start("--replicas 1", 10);
    write(25, 10);
    Await.until("checkpoints", () -> files(data(0), ".*ckpt").size() == 2);
    List<Path> damaged = files(data(0), ".*(seg|ckpt)");
    for (Path file : damaged) {
      flip(file, "key-0001");
    }
    Await.until("new files", () -> damaged.stream().noneMatch(Files::exists));
    group.ok("down @g");
    group.ok("log @g/replica-0 verify");
    group.ok("up @g");
    assertAllIsThere();

    group.ok("down @g");
    List<Path> checkpoints = new ArrayList<>(files(data(0), ".*ckpt"));
    while (checkpoints.size() > 2) {
      Files.delete(checkpoints.remove(0)); // the stop came before its release
    }
    for (Path file : checkpoints) {
      WholeBackupTest.flip(file, 100);
    }
    assertThat(group.refused("backup @g/replica-0 @b")).contains(checkpoints.get(1).toString());
    assertStartNames(checkpoints.get(0).getFileName().toString());
    WholeBackupTest.flip(checkpoints.get(0), 100);
    group.ok("up @g");
    assertAllIsThere();
  }

  private void assertStartNames(String what) {
    Commands.Output start = group.run("up @g");
    assertThat(start.code()).isNotZero();
    assertThat(start.out() + start.err()).contains("no replica has a good copy", what);
  }

  @Test
  void withoutAGoodCopyTheStartNamesTheDecisionAndChangesNothing() throws Exception {
    start("--replicas 1", 1000);
    write(5, 10);
    group.ok("down @g");
    Path segment = files(data(0), ".*seg").get(0);
    byte[] good = Files.readAllBytes(segment);
    flip(segment, "key-0001");
    assertStartNames("log-0000000001.seg");
    Files.write(segment, good);
    group.ok("up @g");
    assertAllIsThere();
  }

  @Test
  void theSpaceOfDeletedDataComesBack() throws Exception {
    start("--replicas 1 --store disk --disk 8GiB", 10_000);
    write(480, 90_000);
    Thread.sleep(500); // the replica samples the size of its state
    try (ServiceProxy proxy = client()) {
      written.keySet().forEach(key -> new KeyValueStore(proxy).delete(key.getBytes(UTF_8)));
    }
    Await.until("free space", () -> bytes(group.path(data(0)).toFile()) < 30 << 20);
  }

  private static long bytes(File file) {
    File[] inside = file.listFiles();
    return inside != null
        ? Stream.of(inside).mapToLong(SelfRepairTest::bytes).sum()
        : file.getName().startsWith("librocks") ? 0 : file.length();
  }
}
