package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.VersionedService;
import dev.lockstep.testsupport.Await;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A migration that throws, or a read, ends no replica. */
@Timeout(120)
class SmallFailuresTest {
  private static final byte READ = 1;

  /** Counts in a field, and in the store if it has one. Its migration fails at a count of 1. */
  private static final class Counter implements Service, VersionedService {
    private static final byte[] KEY = {1};
    private final SortedStore store;
    private volatile int count;

    Counter(ServiceHost host, boolean hasStore) {
      store = hasStore ? host.store() : null;
    }

    @Override
    public int version() {
      return 3;
    }

    @Override
    public void onUpgrade(int version) {
      add(100);
      if (count == 101) {
        throw new IllegalStateException("a value that it cannot convert");
      }
    }

    private void add(int more) {
      count += more;
      if (store != null) {
        store.put(KEY, Integer.toString(count).getBytes(UTF_8));
      }
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      if (command.length > 0 && command[0] == READ) {
        context.markAsRead();
        return executeUnordered(command, context);
      }
      add(command.length);
      return executeUnordered(new byte[0], context);
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      if (query.length > 0) {
        throw query.length == 1 ? new NoClassDefFoundError("Fees") : new OutOfMemoryError();
      }
      String stored = store == null ? "" + count : new String(store.get(KEY), UTF_8);
      return (count + " " + stored + " v" + context.serviceVersion()).getBytes(UTF_8);
    }

    @Override
    public Snapshot snapshot() {
      int now = count;
      return out -> new DataOutputStream(out).writeInt(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readInt();
    }
  }

  private static String add(LocalCluster<Counter> cluster, int more) {
    return new String(cluster.client().invokeOrdered(new byte[more]), UTF_8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void allReplicasKeepTheOldVersionThroughRestartsAndTransfers(boolean hasStore, @TempDir Path data)
      throws Exception {
    try (LocalCluster<Counter> cluster =
        LocalCluster.hosting(4, 1, host -> new Counter(host, hasStore))
            .managed()
            .withoutTls()
            .checkpointPeriod(20)
            .onDisk(data)
            .start()) {
      add(cluster, 1);
      cluster.manager().change(view -> view.withServiceVersion(2), 60);
      assertThat(add(cluster, 0)).isEqualTo("1 1 v1");
      for (int i = 0; i < 60; i++) {
        add(cluster, 0);
      }
      assertThat(add(cluster, 1)).isEqualTo("2 2 v1");
      cluster.wipe(3);
      for (int id = 0; id < 3; id++) {
        cluster.kill(id);
      }
      for (int id = 0; id < 4; id++) {
        cluster.restart(id);
      }
      Await.until(
          "replica 3 has the state",
          () -> add(cluster, 0).equals("2 2 v1") && cluster.replica(3).status().isHealthy());
      assertThat(cluster.replica(3).status().conditions().toString())
          .contains("goes on under version 1");
      cluster.kill(1);
      assertThat(add(cluster, 0)).isEqualTo("2 2 v1");

      cluster.manager().change(view -> view.withServiceVersion(3), 60);
      assertThat(add(cluster, 0)).isEqualTo("202 202 v3");
    }
  }

  @Test
  void aMigrationThatThrowsIsUndone() throws Exception {
    try (LocalCluster<Counter> cluster =
        LocalCluster.hosting(1, 0, host -> new Counter(host, true))
            .managed()
            .withoutTls()
            .start()) {
      add(cluster, 1);
      cluster.manager().change(view -> view.withServiceVersion(3), 60);
      assertThat(add(cluster, 1)).isEqualTo("2 2 v1");
    }
  }

  @Test
  void aReadThatLacksAClassOrMemoryFailsAlone() {
    try (LocalCluster<Counter> cluster =
        LocalCluster.hosting(1, 0, host -> new Counter(host, false)).withoutTls().start()) {
      assertThatThrownBy(() -> cluster.client().invokeUnordered(new byte[] {READ}))
          .isInstanceOf(CommandThrewException.class);
      assertThatThrownBy(() -> cluster.client().invokeUnordered(new byte[] {READ, 0}))
          .isInstanceOf(CommandThrewException.class);
      assertThatThrownBy(() -> cluster.client().invokeOrdered(new byte[] {READ}))
          .isInstanceOf(CommandThrewException.class);
      assertThatThrownBy(() -> cluster.client().invokeOrdered(new byte[] {READ, 0}))
          .isInstanceOf(CommandThrewException.class);
      assertThat(add(cluster, 1)).isEqualTo("1 1 v1");
    }
  }
}
