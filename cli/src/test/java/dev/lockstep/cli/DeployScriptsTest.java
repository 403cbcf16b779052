package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.YamlDocument;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the scripts under {@code deploy} as their containers do, with a lockstep of this build. */
@Tag("slow")
class DeployScriptsTest extends GroupTest {
  private static final Path DEPLOY = Path.of("..", "deploy").toAbsolutePath();

  private Process start(String... command) throws IOException {
    Path lockstep = Files.createDirectories(group.path("bin")).resolve("lockstep");
    Files.writeString(
        lockstep,
        "#!/bin/sh\nexec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s \"$@\"\n"
            .formatted(
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                Main.class.getName()));
    assertThat(lockstep.toFile().setExecutable(true)).isTrue();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(group.path("").toFile())
            .redirectErrorStream(true)
            .redirectOutput(group.path("output").toFile());
    builder
        .environment()
        .merge("PATH", group.path("bin").toString(), (rest, first) -> first + ":" + rest);
    return builder.start();
  }

  private String output() throws IOException {
    return Files.readString(group.path("output"));
  }

  @Test
  void everyScriptHasATest() throws IOException {
    try (Stream<Path> files = Files.walk(DEPLOY)) {
      assertThat(files.filter(Files::isRegularFile).filter(Files::isExecutable))
          .as("HelmChartTest runs the last three")
          .map(file -> DEPLOY.relativize(file).toString())
          .containsExactlyInAnyOrder(
              "container/prepare-replica",
              "container/evict-pod",
              "container/restore-replica",
              "container/schedule-backups");
    }
  }

  private Process prepare() throws IOException {
    return start(
        DEPLOY + "/container/prepare-replica",
        "volume",
        "0",
        "127.0.0.1",
        "g/cluster.yaml",
        "--base-port",
        "" + group.basePort());
  }

  @Test
  void prepareReplicaKeepsTheGenerationOfARestore() throws Exception {
    group.init("--replicas 1");
    group.moveToMachine(0, "volume");
    ClusterDirectory volume = ClusterDirectory.open(group.path("volume"));
    String restored =
        Files.readString(volume.with(volume.cluster().restoredAfter(7)).clusterFile());

    assertThat(prepare().waitFor()).as(output()).isZero();
    assertThat(volume.clusterFile()).hasContent(restored);

    Files.writeString(group.path("g/cluster.yaml"), restored + "# published\n");
    assertThat(prepare().waitFor()).as(output()).isZero();
    assertThat(volume.clusterFile()).content().contains("# published");
  }

  @Test
  void prepareReplicaWorksAtItsFirstRunAndLeavesNoManagerKey() throws Exception {
    Files.createDirectory(group.path("volume"));
    Process first = prepare();
    try {
      Await.until("it waits or ends", () -> !first.isAlive() || output().contains("Waiting for"));
      assertThat(output()).contains("Waiting for g/cluster.yaml");
      group.ok("init @g --join @volume/replica-0/public.yaml");
      assertThat(first.waitFor()).as(output()).isZero();
    } finally {
      first.destroy();
    }
    assertThat(group.path("volume").toFile().list())
        .containsExactlyInAnyOrder("replica-0", "cluster.yaml");
    assertThat(group.path("volume/replica-0/public.yaml")).content().doesNotContain("manager-key");
    assertThat(prepare().waitFor()).as(output()).isZero();

    // The script opens the admin endpoint to the pod's network.
    group.edit("volume/replica-0/replica.yaml", text -> text.replace("0.0.0.0", "127.0.0.1"));
    group.ok("up @volume --service kv");
    group.ok("kv @g put a 1");
  }

  @Test
  void prepareReplicaKeepsAManagerKeyThatAnEarlierReleaseLeft() throws Exception {
    group.ok("init @g --join " + keygen("volume/.new", 0));
    Files.move(group.path("volume/.new/replica-0"), group.path("volume/replica-0"));

    assertThat(prepare().waitFor()).as(output()).isZero();

    assertThat(group.path("volume/.new/manager-0/key.pem")).exists();
    assertThat(output()).contains(".new/manager-0");
  }

  @Test
  void theScriptsOfComposeFoundAGroupAndCheckItsHealth() throws Exception {
    JsonNode compose = YamlDocument.read(DEPLOY.resolve("container/compose.yaml"), 1);
    String init = compose.at("/services/init/entrypoint/2").asText();
    assertThat(start("bash", "-c", init).waitFor()).as(output()).isZero();
    assertThat(start("bash", "-c", init).waitFor()).as(output()).isZero();
    assertThat(ClusterDirectory.open(group.path("cluster")).cluster().parameters())
        .containsEntry("lockstep.quota", "" + (128 << 20));

    String check =
        compose
            .at("/x-replica/healthcheck/test/3")
            .asText()
            .replace("$$", "$")
            .replace("7002", "" + (group.basePort() + 2));
    assertThat(start("bash", "-c", check).waitFor()).isNotZero();
    startOne("");
    assertThat(start("bash", "-c", check).waitFor()).as(output()).isZero();
  }
}
