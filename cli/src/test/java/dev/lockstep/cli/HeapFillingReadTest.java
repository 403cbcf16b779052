package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.TypedClient;
import dev.lockstep.typed.TypedService;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real process outlives reads that fill its heap, and nothing else that does. */
@Tag("slow")
public class HeapFillingReadTest extends GroupTest {
  /** Each method holds so many small objects. */
  public interface Hoard {
    @Read
    long read(long count);

    long write(long count);
  }

  /** Leaves no gap in the heap for other threads, as large arrays would. */
  public static final class Service extends TypedService implements Hoard {
    public Service(ServiceHost host) {
      super(host, Hoard.class);
    }

    @Override
    public long read(long count) {
      List<byte[]> all = new LinkedList<>();
      while (all.size() < count) {
        all.add(new byte[5000]);
      }
      return all.size();
    }

    @Override
    public long write(long count) {
      return read(count);
    }
  }

  @Test
  void readsFailAloneAndAWriteEndsTheProcess() throws Exception {
    group.init("--replicas 1");
    try (ServingCommand replica =
        ServingCommand.inJvm(
            group.path(""),
            List.of("-Xmx128m", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1"),
            group.arguments("replica @g/replica-0 --service " + Service.class.getName()))) {
      replica.await("(peers at)");
      try (ServiceProxy proxy =
          ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofSeconds(120))) {
        TypedClient<Hoard> client = TypedClient.of(Hoard.class, proxy);
        for (int round = 0; round < 2; round++) {
          assertThatThrownBy(() -> client.service().read(Long.MAX_VALUE))
              .as(replica.output())
              .hasMessageContaining("the service threw");
          assertThatThrownBy(
                  () -> proxy.invokeOrdered("read 1000000000".getBytes(StandardCharsets.UTF_8)))
              .hasMessageContaining("the service threw java.lang.OutOfMemoryError");
          assertThat(client.service().write(3)).isEqualTo(3);
        }
        client.callAsync(hoard -> hoard.write(Long.MAX_VALUE));
        replica.await("(the replica ends with an OutOfMemoryError)");
      }
    }
  }
}
