package dev.lockstep.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.ServiceReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(60)
class ServiceOptionsTest {
  /** Answers whether what it uses would find its parts: ServiceLoader, JAXB, drivers. */
  private static final String SOURCE =
      """
      package brought;

      import dev.lockstep.api.*;

      public final class Along implements Service {
        private static byte[] answer() {
          ClassLoader context = Thread.currentThread().getContextClassLoader();
          return new byte[] {(byte) (context == Along.class.getClassLoader() ? 1 : 0)};
        }

        public byte[] executeOrdered(byte[] command, MessageContext context) {
          return answer();
        }

        public byte[] executeUnordered(byte[] command, MessageContext context) {
          return answer();
        }

        public Snapshot snapshot() {
          return out -> {};
        }

        public void restore(java.io.InputStream in) {}
      }
      """;

  @TempDir private Path folder;

  private Path compile() throws IOException {
    Path source = Files.writeString(folder.resolve("Along.java"), SOURCE);
    Path classes = Files.createDirectory(folder.resolve("classes"));
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                source.toString());
    assertThat(failed).isZero();
    return classes;
  }

  @Test
  void theThreadsOfAServiceFindWhatItWasBroughtWith() throws Exception {
    Path cluster = folder.resolve("cluster");
    String port = Integer.toString(TestGroup.freePorts());
    Commands.run(
        "init", cluster.toString(), "--replicas", "1", "--faults", "0", "--base-port", port);
    ServiceOptions options = new ServiceOptions();
    new CommandLine(options)
        .parseArgs("--service", "brought.Along", "--classpath", compile().toString());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    ClientDirectory client = ClientDirectory.open(cluster.resolve("client"));
    ReplicaDirectory zero = ReplicaDirectory.open(cluster.resolve("replica-0"));
    try (ServiceReplica replica = options.choose(new LocalReplica(zero)).replica(zero).start();
        ServiceProxy proxy = ServiceProxy.builder(client.cluster(), client.credentials()).build()) {
      assertThat(replica.id()).isZero();
      assertThat(proxy.invokeOrdered(new byte[1])).containsExactly(1);
      assertThat(proxy.invokeUnordered(new byte[1])).containsExactly(1);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}
