package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.get;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One etcd process. {@code -Detcd.program} chooses another than the one on the PATH. */
final class RealEtcd implements AutoCloseable {
  final Connection connection;
  private Process process;

  /** Skips the test if the program is missing. */
  RealEtcd(Path folder) throws IOException {
    List<Integer> ports = FreePorts.find(2);
    String client = "http://127.0.0.1:" + ports.get(0);
    String peer = "http://127.0.0.1:" + ports.get(1);
    try {
      process =
          new ProcessBuilder(
                  System.getProperty("etcd.program", "etcd"),
                  "--data-dir=" + folder.resolve("data"),
                  "--unsafe-no-fsync",
                  "--listen-client-urls=" + client,
                  "--advertise-client-urls=" + client,
                  "--listen-peer-urls=" + peer,
                  "--initial-advertise-peer-urls=" + peer,
                  "--initial-cluster=default=" + peer)
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("log").toFile())
              .start();
    } catch (IOException e) {
      assumeTrue(false, "etcd is not on the PATH; Debian's package is etcd-server");
    }
    connection = new Connection(ports.get(0));
    connection
        .kv
        .withWaitForReady()
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .range(get("a").build());
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    connection.close();
  }
}
