package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.fees.Fees;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.replica.execution.ServiceCode;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replica 3 has another build than the switch names. */
@Tag("integration")
@Timeout(120)
class NamedBuildTest {
  @TempDir Path data;
  private Supplier<Fees> code = Fees.Approved::new;

  private LocalCluster<Fees> start() {
    LocalCluster<Fees> cluster =
        LocalCluster.hosting(4, 1, host -> code.get()).managed().withoutTls().onDisk(data).start();
    cluster.kill(3);
    code = Fees.Other::new;
    cluster.restart(3);
    return cluster;
  }

  private static Build approved() throws IOException {
    return ServiceCode.build(new Fees.Approved()).orElseThrow();
  }

  private static int versionInForce(LocalCluster<Fees> cluster) {
    return cluster.client().invokeOrdered(new byte[0])[0];
  }

  @Test
  void anotherBuildStopsAndOnlyAHigherVersionReplacesTheNamedOne() throws Exception {
    Build named = approved();
    try (LocalCluster<Fees> cluster = start()) {
      assertThat(cluster.manager().deployedBuilds(List.of(0, 3), 30))
          .containsEntry(0, named)
          .containsEntry(3, ServiceCode.build(new Fees.Other()).orElseThrow());
      cluster.manager().change(view -> view.withServiceVersion(2).withBuild(named), 60);
      assertThat(versionInForce(cluster)).isEqualTo(2);
      assertThat(cluster.replica(3).whenStopped().get(60, TimeUnit.SECONDS))
          .asString()
          .contains("approved build " + named, "version() is above 2");

      cluster.kill(2);
      assertThatThrownBy(() -> cluster.restart(2)).hasStackTraceContaining("approved build");
      code = Fees.Later::new;
      cluster.restart(2);
      assertThat(versionInForce(cluster)).isEqualTo(2);
    }
  }

  @Test
  void anotherBuildGoesOnAfterAFailedMigrationWithoutRepeatingIt() throws Exception {
    Build named = approved();
    try (LocalCluster<Fees> cluster = start()) {
      cluster.client().invokeOrdered(new byte[1]);
      cluster.manager().change(view -> view.withServiceVersion(2).withBuild(named), 60);
      Await.until(
          "replica 3 has the others' state",
          () ->
              versionInForce(cluster) == 1
                  && cluster.replica(3).status().isHealthy()
                  && cluster.replica(3).status().conditions().toString().contains("version 1"));
      cluster.kill(1);
      assertThat(versionInForce(cluster)).isEqualTo(1);
    }
  }
}
