package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica that stops says so by its exit code, and whoever supervises it brings it back. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
class SupervisionTest {
  /** What a systemd unit with Restart=always does, but that it waits until the test has looked. */
  private static final String SUPERVISOR =
      "while true; do \"$@\" >> ../log 2>&1; echo $? >> ../codes;"
          + " while [ -e mortal ]; do sleep 0.1; done; done";

  @TempDir private Path folder;

  private String cluster() {
    return folder.resolve("cluster").toString();
  }

  @Test
  @Tag("slow")
  void aReplicaThatStoppedIsBroughtBack() throws Exception {
    int base = TestGroup.freePorts();
    Commands.run("init", cluster(), "--base-port", "" + base, "--durability", "memory");
    Path yaml = folder.resolve("cluster/cluster.yaml");
    Files.writeString(yaml, Files.readString(yaml).replace("period: 10000", "period: 20"));
    Path zero = folder.resolve("cluster/replica-0");
    Path working = Files.createDirectory(folder.resolve("working"));
    Files.createFile(working.resolve("mortal"));
    Path elsewhere = folder.resolve("elsewhere");
    Files.move(zero, elsewhere); // 'up' leaves it to its supervisor
    String service = MortalService.class.getName();
    Process supervisor = null;
    try {
      Commands.run("up", cluster(), "--service", service, "--timeout", "1");
      Files.move(elsewhere, zero);
      supervisor = supervise(working, "replica", zero.toString(), "--service", service);
      ClientDirectory client = ClientDirectory.open(folder.resolve("cluster/client"));
      try (ServiceProxy proxy =
          ServiceProxy.builder(client.cluster(), client.credentials()).build()) {
        while (!Files.exists(folder.resolve("codes"))) {
          proxy.invokeOrdered(new byte[1]);
        }
        assertThat(Files.readString(folder.resolve("codes"))).startsWith("1\n");
        assertThat(Files.readString(folder.resolve("log")))
            .contains("lockstep: replica 0 stopped: the service cannot write its state");
        while (!status().contains("3 of 4 replicas healthy")) {
          proxy.invokeOrdered(new byte[1]);
        }
        assertThat(status()).containsPattern("0 .* down +NO");
        Files.delete(working.resolve("mortal"));
        while (!status().contains("4 of 4 replicas healthy")) {
          proxy.invokeOrdered(new byte[1]);
        }
      }
    } finally {
      if (supervisor != null) {
        List<ProcessHandle> replica = supervisor.children().toList();
        supervisor.destroyForcibly().waitFor();
        replica.forEach(ProcessHandle::destroyForcibly);
      }
      Commands.run("down", cluster(), "--timeout", "1");
    }
  }

  private static Process supervise(Path working, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "sh",
                "-c",
                SUPERVISOR,
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx300m",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).directory(working.toFile()).start();
  }

  private String status() {
    return Commands.run("status", cluster()).out();
  }
}
