package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaOptionsTest {
  private static final List<String> SCRIPT = List.of("-XX:+UseParallelGC", "-Xms96m", "-Dtuned");
  private static final JavaOptions KEPT = JavaOptions.parse("-XX:+UseZGC -Da=b -Xmx80m");

  @TempDir private Path folder;

  @Test
  void aPlainStartRecallsAllAndDropsContradictingDefaults() throws IOException {
    KEPT.write(folder);
    assertThat(JavaOptions.read(folder).next(SCRIPT, null)).isEqualTo(KEPT);
    assertThat(KEPT.command(SCRIPT, null))
        .containsExactly("-Dtuned", "-XX:+UseZGC", "-Da=b", "-Xmx80m");
  }

  @Test
  void givenOptionsReplaceAllButTheHeap() {
    assertThat(KEPT.next(List.of("-Dc"), "-Dc")).hasToString("-Dc -Xmx80m");
    assertThat(KEPT.command(List.of("-Dc"), "-Dc")).containsExactly("-Dc", "-Xmx80m");
  }

  @Test
  void anyWayToNameAHeapReplacesIt() {
    String share = "-XX:MaxRAMPercentage=60";
    assertThat(KEPT.next(List.of(share), share)).hasToString(share);
    assertThat(KEPT.command(List.of(share), share)).containsExactly(share);
    assertThat(KEPT.next(List.of("-Xmx1g"), null)).hasToString("-XX:+UseZGC -Da=b -Xmx1g");
  }

  @Test
  void onlyANewReplicaGetsTheHeapOfItsNeighbour() throws IOException {
    KEPT.write(Files.createDirectory(folder.resolve("replica-0")));
    Path added = Files.createDirectory(folder.resolve("replica-4"));
    ProcessSpec spec =
        new ProcessSpec(
            "a", added, List.of(), added.resolve("a.pid"), added.resolve("log"), any -> null);
    assertThat(JvmLauncher.remembered(spec)).hasToString("-Xmx80m");
    Files.createFile(spec.logFile());
    assertThat(JvmLauncher.remembered(spec).words()).isEmpty();
  }

  @Test
  @Tag("integration")
  void theHeapOfAnEarlierReleasesProcessIsKeptWhenItStops() throws Exception {
    Process old = new ProcessBuilder("sh", "-c", "echo; read line", "-Xmx3g").start();
    try {
      old.inputReader().readLine();
      ProcessSpec spec =
          new ProcessSpec(
              "a", folder, List.of(), folder.resolve("a.pid"), folder.resolve("log"), any -> null);
      new PidFile(spec.pidFile()).write(old.toHandle());
      new LocalProcesses(new JvmLauncher(getClass()), event -> {})
          .stop(spec, Duration.ofSeconds(5));
      assertThat(Files.readAllLines(folder.resolve(JavaOptions.FILE))).endsWith("-Xmx3g");
    } finally {
      old.destroyForcibly();
    }
  }
}
