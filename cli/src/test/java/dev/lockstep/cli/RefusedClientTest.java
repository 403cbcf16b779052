package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A call that times out because the replicas refuse the client says why they do. */
@Tag("integration")
class RefusedClientTest extends GroupTest {
  private static final String CAUSE = "replica 0 has a different cluster.yaml";

  @Test
  void anOutdatedClusterFileIsNamedInTheError() throws Exception {
    startOne("");
    Path file = group.path("g/cluster.yaml");
    Files.writeString(file, Files.readString(file).replaceFirst("(?m)^(  period:) \\d+", "$1 77"));

    assertThat(group.refused("kv count @g --timeout 3")).contains(CAUSE);
    assertThat(group.refused("view show @g --timeout 3")).contains(CAUSE);
    assertThat(group.refused("call @g total --timeout 3")).contains(CAUSE);
  }

  @Test
  void aGroupThatIsDownIsNoBadInput() {
    group.init("--replicas 1");
    assertThat(group.run("call @g total --timeout 1").code()).isEqualTo(Main.FAILED);
  }
}
