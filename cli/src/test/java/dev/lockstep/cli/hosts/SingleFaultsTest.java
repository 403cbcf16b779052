package dev.lockstep.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each fault on separate hosts, beside etcd. It prints the table of docs/operate/health.md. */
@Tag("slow")
@Timeout(1_000)
class SingleFaultsTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"byzantine", "crash", "etcd"})
  void writesGoOnAndHealthIsTrue(String system) throws Exception {
    Namespaces.run(folder, system, "singles");
  }

  @Test
  void aRolloutWithNewAddressesCostsAtMostTwiceAsMuchAsInEtcd() throws Exception {
    long etcd = lostInRollout("etcd");
    assertThat(List.of(lostInRollout("byzantine"), lostInRollout("crash")))
        .allMatch(lost -> lost <= 2 * etcd);
  }

  private long lostInRollout(String system) throws Exception {
    return Long.parseLong(
        Files.readString(Namespaces.run(folder, system, "rollout").resolve("lost")));
  }
}
