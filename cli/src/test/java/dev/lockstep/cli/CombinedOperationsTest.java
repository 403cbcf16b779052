package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Quota, load, export, limits, weights and revocations across checkpoints and a restore. */
@Tag("slow")
@Timeout(900)
class CombinedOperationsTest {
  private static final String WAIT = " --timeout 120";

  @TempDir private Path folder;
  private TestGroup group;

  @BeforeEach
  void begin() throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  private void start(String options) throws IOException {
    group.init(options);
    Path yaml = group.path("g/cluster.yaml");
    Files.writeString(yaml, Files.readString(yaml).replace("period: 10000", "period: 10"));
    group.ok("up @g --service kv" + WAIT);
  }

  private void backup(int replica) throws Exception {
    Await.until(
        "all replicas are level",
        () -> new HashSet<>(group.json("status @g").findValues("lastDelivered")).size() == 1);
    assertThat(group.json("backup @g/replica-" + replica + " @b").path("checkpoint").asLong())
        .isPositive();
  }

  @Test
  void aRestoreWithSuccessorsKeepsWeightsRevocationsAndQuota() throws Exception {
    start("--replicas 5 --faults 1");
    group.ok("client-cert @g bob --role writer");
    group.ok("kv @g quota 300B" + WAIT);
    Files.writeString(group.path("in.csv"), "a,1\nb,\"x,\"\"y\"\"\"\n");
    group.ok("kv @g load @in.csv" + WAIT);
    group.ok("view @g set-weights 0=2 1=2" + WAIT);
    group.ok("view @g add --learner" + WAIT);
    group.ok("kv @g export @before.tsv" + WAIT);
    backup(5);
    group.ok("view @g revoke bob" + WAIT);
    group.ok("kv @g quota 1MiB" + WAIT);
    group.ok("down @g");

    for (String lost : new String[] {"0", "3", "1/data", "2/data", "4/data", "5/data"}) {
      Files.move(group.path("g/replica-" + lost), group.path("lost-" + lost.charAt(0)));
    }
    group.ok("restore @b @g --replace 0,3 --forget-later-decisions");
    group.ok("up @g" + WAIT);
    assertThat(group.json("status @g").at("/replicas/0/members").findValuesAsText("weight"))
        .containsExactlyInAnyOrder("2", "2", "1", "1", "1");
    group.ok("kv @g export @after.tsv" + WAIT);
    assertThat(group.path("after.tsv")).hasSameBinaryContentAs(group.path("before.tsv"));
    assertThat(group.refused("kv @g put c " + "x".repeat(100) + WAIT)).contains("of 300");
    assertThat(group.run("kv @g/client-bob put a 2 --timeout 3").code()).isNotZero();

    group.ok("kv @g quota 1KiB" + WAIT);
    group.ok("view @g replace 1" + WAIT);
    group.ok("down @g");
    group.ok("up @g" + WAIT);
    assertThat(group.ok("kv @g quota" + WAIT)).contains("Quota: 1024 bytes");
    assertThat(group.ok("kv @g get a" + WAIT).strip()).isEqualTo("1");
    group.ok("down @g");
    group.ok("log @g/replica-6 verify");

    Files.move(group.path("g/replica-2/data"), group.path("restored-2"));
    Files.move(group.path("lost-2"), group.path("g/replica-2/data"));
    assertThat(group.refused("backup @g/replica-2 @old"))
        .contains("written under the configuration");
    assertThat(group.path("old")).doesNotExist();
  }

  @Test
  void theMostExtremeLimitsThatAreAcceptedCanBeUndone() throws Exception {
    start("");
    assertThat(group.refused("view @g set-limits --clock-bound 1ms" + WAIT)).contains("100 ms");
    for (String limits :
        new String[] {
          "--batch-bytes 1B --clock-bound 100ms --request-timeout 100ms",
          "--batch-bytes 8MiB --clock-bound 8760h --request-timeout 1h",
          "--batch-bytes 1MiB --clock-bound 500ms --request-timeout 0s"
        }) {
      group.ok("view @g set-limits " + limits + WAIT);
      group.ok("kv @g put a " + "x".repeat(90_000) + WAIT);
    }
  }
}
