package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A removed replica erases its signing key, and nothing else. */
@Timeout(300)
@Tag("integration")
class RetiredReplicaTest {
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
  void aRemovedReplicaErasesItsKeyAndNeverStartsAgain() throws Exception {
    group.init("--replicas 2");
    group.moveToMachine(1, "other");
    group.ok("up @g --service kv");
    group.ok("up @other --service kv");
    group.ok("kv @g put a 1");
    Path key = group.path("other/replica-1/signing-key.pem");
    byte[] secret = Files.readAllBytes(key);
    Path link = Files.createLink(group.path("link.pem"), key);

    group.ok("view @g remove 1");
    Await.until("the key is erased", () -> !Files.exists(key));
    assertThat(Files.readAllBytes(link)).containsOnly(0);
    assertThat(group.path("g/replica-0/signing-key.pem")).exists();

    // That machine has no views file, so only the replica's own folder says that it has left.
    assertThat(group.ok("up @other")).contains("replica 1: has left the group");
    assertThat(group.ok("down @other")).contains("replica 1: ");
    group.ok("log @other/replica-1 verify");
    group.ok("backup @other/replica-1 @backup --no-require-recent");

    // As after a crash between the two steps, or with a key that was copied back.
    Files.write(key, secret);
    Commands.Output again = group.run("replica @other/replica-1");
    assertThat(again.err()).contains("replica 1 was removed from the group").hasLineCount(1);
    assertThat(key).doesNotExist();
    assertThat(Files.readString(Path.of("..", "deploy", "systemd", "lockstep@.service")))
        .contains("\nRestartPreventExitStatus=" + again.code() + "\n");
  }

  @Test
  void theKeyOfAnotherReplicaIsNotErased() throws Exception {
    group.init("--replicas 2");
    Path key = group.path("g/replica-1/signing-key.pem");
    Files.delete(key);
    Files.createSymbolicLink(key, group.path("g/replica-0/signing-key.pem"));
    Files.createFile(group.path("g/replica-1/retired"));
    byte[] other = Files.readAllBytes(key);
    assertThat(group.refused("replica @g/replica-1")).contains("was removed from the group");
    assertThat(key).hasBinaryContent(other);
  }
}
