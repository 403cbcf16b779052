package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for groups over distant sites, with real sockets and files. */
@Timeout(900)
@Tag("integration")
class WideAreaCommandsTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  @Test
  void planNamesTheBestSitesAndTheCommandsForThem() throws IOException {
    JsonNode plan = group.json("plan --replies tentative");

    assertThat(plan.at("/sites/0").asText()).isEqualTo("virginia");
    assertThat(plan.path("mean_ms").asDouble()).isBetween(264.0, 266.0);
    assertThat(group.ok("plan --replies early"))
        .contains("--heavy 0,", "set-policy DIR --replies early");
    assertThat(group.ok("plan --replicas 4"))
        .doesNotContain("--heavy")
        .contains("354 ms on average")
        .doesNotContainPattern("weight.*sao-paulo");
    assertThat(group.refused("plan --replicas 6")).contains("only 5 sites");
  }

  @Test
  void heavyReplicasMustFitTheGroup() {
    assertThat(group.refused("init @g --replicas 4 --heavy 0,1")).contains("more than 3f+1");
    assertThat(group.refused("init @g --heavy 0")).contains("exactly 2");
    assertThat(group.refused("init @g --heavy 0,7")).contains("replica 7");
    assertThat(group.refused("sql init @g --heavy 0")).contains("exactly 2");
  }

  @Test
  void databaseWithHeavyReplicasHasASpareOne() throws IOException {
    group.ok("sql init @g --heavy 0,4");

    assertThat(ClusterDirectory.open(group.path("g")).view().members())
        .extracting(View.Member::weight)
        .containsExactly(2, 1, 1, 1, 2);
  }

  @Test
  void matrixMayHaveExponentsButNoAmbiguousCommas() throws IOException {
    Files.writeString(group.path("a.csv"), "site,a,b\na,0,2.5E+01\nb,25,0\n");
    Files.writeString(group.path("b.csv"), "site,a,b\na,0,\"1,200\"\nb,25,0\n");

    assertThat(group.ok("plan --matrix @a.csv")).contains("ms on average");
    assertThat(group.refused("plan --matrix @b.csv")).contains("ambiguous");
  }

  @Test
  @Tag("slow")
  void weightsFollowTheMembersWhileTwoLightOnesAreDown() throws IOException {
    group.init("--heavy 0,1");
    group.ok("up @g --service kv");
    assertThat(weights()).isEqualTo("[2, 2, 1, 1, 1]");
    assertThat(group.refused("view @g set-weights --leader-order 1,0"))
        .contains("each of the members");
    group.ok("view @g set-weights --heavy 1,2 --leader-order 2,1,0,3,4");
    group.ok("down @g --replica 3,4");

    group.ok("view @g replace 4");
    assertThat(weights()).isEqualTo("[1, 2, 2, 1, 1]");
    group.ok("view @g remove 3");

    assertThat(weights()).isEqualTo("[1, 1, 1, 1]");
  }

  private String weights() throws IOException {
    return group.json("view @g show").path("replicas").findValuesAsText("weight").toString();
  }

  @Test
  @Tag("slow")
  void policyIsCheckedAndTakesEffect() throws IOException {
    group.init("");
    group.ok("up @g --service kv");
    assertThat(group.refused("view @g tune")).contains("--tuning");
    assertThat(group.refused("view @g set-policy")).contains("at least one");
    assertThat(group.refused("view @g set-policy --term 10ms")).contains("term");
    assertThat(group.refused("view @g set-policy --tuning --no-depose-slow-leader"))
        .contains("deposed");
    assertThat(group.refused("view @g set-policy --tuning --term 10s")).contains("term");
    group.ok("view @g set-policy --replies tentative --tuning");
    for (int i = 0; i < 3; i++) {
      group.ok("kv @g put a " + i);
    }

    assertThat(metrics()).containsPattern("tentative_batch.* [1-9]");
    assertThat(group.ok("view @g plan")).contains("as the leader");
    assertThat(group.ok("view @g tune")).containsAnyOf("Unchanged", "Tuned");
    assertThat(group.ok("view @g set-policy --no-tuning --term 2s")).isNotEmpty();
    assertThat(group.json("view @g show").path("policy").toString())
        .contains("tentative", "true", "2000000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--replies tentative --tuning", "--replies early --depose-slow-leader --term 2s"})
  @Tag("slow")
  void optionsSurviveAReplacementARollAndARestore(String options) throws IOException {
    group.init("--heavy 0,1");
    group.ok("up @g --service kv");
    group.ok("view @g set-policy " + options);
    JsonNode policy = group.json("view @g show").path("policy");
    group.ok("kv @g put a one");

    group.ok("view @g replace 0");
    group.ok("roll @g");
    group.ok("kv @g put b two");
    group.ok("down @g");
    group.ok("backup @g/replica-1 @saved --no-require-recent");
    for (int id = 1; id <= 5; id++) {
      Files.move(group.path("g/replica-" + id + "/data"), group.path("old-" + id));
    }
    group.ok("restore @saved @g --forget-later-decisions --accept-unvouched");
    group.ok("up @g");

    assertThat(group.ok("kv @g get a")).contains("one");
    assertThat(group.json("view @g show").path("policy")).isEqualTo(policy);
    assertThat(weights()).isEqualTo("[2, 1, 1, 1, 2]");
  }

  @Test
  @Tag("slow")
  void ledgerNeverRunsAhead() throws IOException {
    group.init("--ledger");
    group.ok("up @g --service kv");
    group.ok("view @g set-policy --replies tentative");
    for (int i = 0; i < 3; i++) {
      group.ok("kv @g put a " + i);
    }

    assertThat(metrics()).contains("lockstep_").doesNotContainPattern("tentative_batch.* [1-9]");
  }

  @Test
  void distancesAreCheckedBeforeAnythingStarts() {
    group.init("");

    assertThat(group.refused("up @g --service kv --sites oregon")).contains("needs --wan");
    assertThat(group.refused("up @g --service kv --wan @none.csv")).contains("none.csv");
    assertThat(group.refused("up @g --service kv --wan ec2 --sites mars")).contains("mars");
    assertThat(group.path("g/wan.properties")).doesNotExist();
  }

  private String metrics() throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + (group.basePort() + 2) + "/metrics")
            .toURL()
            .openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
