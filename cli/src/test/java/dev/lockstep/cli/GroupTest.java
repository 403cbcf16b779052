package dev.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that run commands on a {@link TestGroup}. */
@Timeout(300)
abstract class GroupTest {
  TestGroup group;

  @BeforeEach
  final void makeFolder(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  final void stopReplicas() {
    group.close();
  }

  /** Makes and starts the cluster {@code @g} with one replica of {@code kv}. */
  final void startOne(String options) {
    group.init("--replicas 1 " + options);
    group.ok("up @g --service kv");
  }

  /** Makes the keys of an owner in a folder, and returns its public file. */
  final String keygen(String folder, int id) {
    group.ok(
        "replica-keygen @%s %d --host 127.0.0.1 --base-port %d"
            .formatted(folder, id, group.basePort() + 10 * id));
    return "@%s/replica-%d/public.yaml".formatted(folder, id);
  }

  /** Makes and starts the cluster {@code @g}, which also holds the keys of all its owners. */
  final void startOwned(int owners) {
    String files =
        IntStream.range(0, owners).mapToObj(id -> keygen("g", id)).collect(Collectors.joining(","));
    group.ok("init @g --managers members --join " + files);
    group.ok("up @g --service kv");
  }

  /** Stops the group, and deletes the data of these replicas. */
  final void loseData(int... replicas) throws IOException {
    group.ok("down @g");
    for (int id : replicas) {
      group.delete("g/replica-" + id + "/data");
    }
  }

  /** Restores a backup into {@code @g}, starts the group, and returns what the restore said. */
  final String restore(String backup, String options) {
    String said = group.ok("restore " + backup + " @g --forget-later-decisions " + options);
    group.ok("up @g");
    return said;
  }
}
