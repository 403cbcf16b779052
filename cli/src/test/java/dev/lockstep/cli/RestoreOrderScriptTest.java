package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** When {@code restore-replica} restores. A script stands in for {@code lockstep restore}. */
@EnabledOnOs(OS.LINUX)
class RestoreOrderScriptTest {
  private static final Path SCRIPTS = Path.of("../deploy/container").toAbsolutePath();

  private static final String RESTORE =
      """
      #!/bin/sh
      echo "$*" >> restores
      id=$(printf %08d $(wc -l < restores))
      grep -q ^restored: volume/cluster.yaml || echo restored: >> volume/cluster.yaml
      printf '  - after: 7\\n    id: "%s"\\n' $id >> volume/cluster.yaml
      touch volume/replica-0/restored-$id
      """;

  @TempDir private Path folder;
  private String said = "";

  @BeforeEach
  void makeVolumes() throws IOException {
    Path replica = Files.createDirectories(folder.resolve("volume/replica-0"));
    for (String name : "replica.yaml signing-key.pem tls-key.pem tls-certificate.pem".split(" ")) {
      Files.writeString(replica.resolve(name), "x");
    }
    Files.createDirectories(folder.resolve("backups/one"));
    Files.createDirectories(folder.resolve("backups/two"));
    Files.createSymbolicLink(folder.resolve("backups/latest"), Path.of("one"));
    Files.writeString(folder.resolve("published.yaml"), "name: g\n");
    assertThat(Files.writeString(folder.resolve("lockstep"), RESTORE).toFile().setExecutable(true))
        .isTrue();
  }

  private int order(String arguments) throws Exception {
    String command = "PATH=$PWD:$0:$PATH restore-replica volume 0 published.yaml backups ";
    Process job =
        new ProcessBuilder("sh", "-c", command + arguments, SCRIPTS.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    said = new String(job.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return job.waitFor();
  }

  private void assertRestores(int count) {
    assertThat(folder.resolve("restores")).content().as(said).hasLineCount(count);
  }

  @Test
  void aFinishedRestoreNeverRunsAgain() throws Exception {
    assertThat(order("latest 0")).as(said).isZero();
    Files.copy(
        folder.resolve("backups/restored/cluster.yaml"),
        folder.resolve("published.yaml"),
        StandardCopyOption.REPLACE_EXISTING);

    assertThat(order("latest 0")).isOne();
    assertThat(said).contains("Nothing was changed", "generation 1");
    assertThat(order("latest 2")).isOne();
    assertRestores(1);

    assertThat(order("latest 1 --until=5")).as(said).isZero();
    assertRestores(2);
    assertThat(folder.resolve("restores")).content().contains("--until=5");
  }

  @Test
  void aRepeatedJobDoesNotTakeALaterBackupForANewOrder() throws Exception {
    assertThat(order("latest 0")).as(said).isZero();
    Files.delete(folder.resolve("backups/latest"));
    Files.createSymbolicLink(folder.resolve("backups/latest"), Path.of("two"));

    assertThat(order("latest 0")).as(said).isZero();
    assertRestores(1);
  }
}
