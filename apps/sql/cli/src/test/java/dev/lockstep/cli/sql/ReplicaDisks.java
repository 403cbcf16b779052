package dev.lockstep.cli.sql;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An ext4 file system of its own for each replica of {@link SqlProcesses}. */
final class ReplicaDisks {
  private final Path folder;
  private final SqlProcesses group;
  private final List<Path> mounted = new ArrayList<>();

  /** Formats them with the replicas' files. The size is like 8G. */
  ReplicaDisks(Path folder, SqlProcesses group, String size) throws Exception {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "this needs root and loop devices");
    this.folder = folder;
    this.group = group;
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      Programs.run(folder, "mkfs.ext4", "-q", "-d", group.replica(id).toString(), image(id), size);
    }
  }

  private String image(int id) {
    return folder.resolve("disk-" + id).toString();
  }

  List<Path> mounted() {
    return mounted;
  }

  void mountAndStart() throws Exception {
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      Programs.run(folder, "mount", "-o", "loop", image(id), group.replica(id).toString());
      mounted.add(group.replica(id));
    }
    group.startAll();
    group.awaitHealth(() -> false);
  }

  void killAndUnmount() {
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      group.kill(id);
    }
    for (Path each : mounted) {
      ProcessHandle.allProcesses()
          .filter(process -> worksIn(process, each))
          .forEach(ProcessHandle::destroyForcibly);
      Await.until(
          each + " is unmounted",
          () ->
              new ProcessBuilder("umount", each.toString()).start().onExit().join().exitValue()
                  == 0);
    }
    mounted.clear();
  }

  private static boolean worksIn(ProcessHandle process, Path replica) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).startsWith(replica);
    } catch (IOException ended) {
      return false;
    }
  }
}
