package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("integration")
class IdempotencyKeyTest {
  /** Takes whole batches, and only commands of one byte. */
  static final class Sum implements BatchExecutable, Recoverable, RequestVerifier {
    private byte sum;

    @Override
    public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
      return Stream.of(commands).map(each -> new byte[] {sum += each[0]}).toArray(byte[][]::new);
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return new byte[] {sum};
    }

    @Override
    public boolean isValid(UUID client, byte[] command) {
      return command.length == 1;
    }

    @Override
    public Snapshot snapshot() {
      byte now = sum;
      return out -> out.write(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      sum = (byte) in.read();
    }
  }

  @Test
  void keyOutlivesCheckpointsRestartsAndATransfer(@TempDir Path folder) throws Exception {
    try (LocalCluster<Sum> cluster =
        LocalCluster.builder(4, 1, Sum::new).onDisk(folder).checkpointPeriod(10).start()) {
      Invoker keyed = cluster.client().withIdempotencyKey("order-1");
      byte[] five = {5};
      assertThat(Stream.generate(() -> keyed.invokeOrderedAsync(five)).limit(20).toList())
          .allSatisfy(reply -> assertThat(reply.join()).containsExactly(5));
      IntStream.range(0, 50).forEach(i -> cluster.client().invokeOrdered(new byte[] {1}));
      IntStream.range(0, 4).forEach(cluster::kill);
      cluster.wipe(3);
      IntStream.range(0, 4).forEach(cluster::restart);
      while (!cluster.replica(3).status().isHealthy()) {
        cluster.client().invokeOrdered(new byte[1]);
      }
      cluster.kill(2);
      assertThat(keyed.invokeOrdered(five)).containsExactly(5);
      assertThatThrownBy(() -> keyed.invokeOrdered(new byte[] {6}))
          .hasMessageContaining("another command");
      assertThat(cluster.client().invokeOrdered(new byte[1])).containsExactly(55);
    }
  }
}
