package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
@Tag("integration")
class CopiedFolderTest extends GroupTest {
  @Test
  void aCopyDoesNotTakeTheRunningReplicaForItsOwn() throws Exception {
    group.ok("init @g --replicas 1 --base-port " + group.basePort());
    group.ok("up @g --service kv");
    group.copy("g", "copy");
    var status = group.run("status @copy");
    assertThat(status.code()).isOne();
    assertThat(status.out()).contains("0 of 1", "another copy");
    assertThat(group.refused("up @copy")).contains("already runs from another copy");
    Files.createSymbolicLink(group.path("link"), group.path("g"));
    group.ok("status @link");
  }

  @ParameterizedTest
  @ValueSource(strings = {"view replace @copy 0", "kv quota @copy 1MiB", "roll @copy"})
  void aCopyDoesNotManageTheOriginal(String command) throws Exception {
    startOne("");
    group.copy("g", "copy");
    assertThat(group.refused(command)).contains("already runs from another copy");
  }

  @Test
  void mayStopInACopyJudgesTheRunningReplica() throws Exception {
    group.init("");
    group.copy("g", "copy");
    group.ok("up @g --service kv");
    group.ok("down @g --replica 3");
    assertThat(group.refused("may-stop @copy --replica 0")).contains("must not stop");
    assertThat(group.ok("may-stop @copy --replica 3")).contains("the others are a quorum");
    group.delete("copy/client", "copy/authority");
    assertThat(group.refused("may-stop @copy --replica 0")).contains("another copy");
  }

  @Test
  void mayStopSaysNoIfItCannotReachTheGroup() throws Exception {
    group.init("--replicas 1");
    assertThat(group.refused("may-stop @g")).contains("does not answer");
    assertThat(group.refused("may-stop @g/client --replica 0")).contains("does not answer");
    group.moveToMachine(0, "m");
    assertThat(group.refused("may-stop @m")).contains("no client");
    assertThat(group.json("may-stop @m").required("mayStop").asBoolean()).isFalse();
  }

  /** The folder from which the replicas were handed out looks like this. */
  @Test
  void aCopyWithoutDataManagesTheGroupButStartsNothing() throws Exception {
    startOne("");
    group.copy("g", "copy");
    group.delete("copy/replica-0/data");
    assertThat(group.refused("up @copy --service kv")).contains("already runs from another copy");
    group.ok("view set-limits @copy --request-timeout 2s");
  }
}
