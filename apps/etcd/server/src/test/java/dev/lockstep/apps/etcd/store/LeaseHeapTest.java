package dev.lockstep.apps.etcd.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A store on disk holds its leases and their keys on the heap only once. */
class LeaseHeapTest {
  private final TestHost host =
      new TestHost(
          Map.of(StoreParameters.QUOTA, "1MiB", ReservedParameters.STORE, ReservedParameters.DISK));

  @Test
  void pendingChangesDoNotHoldEveryKey() {
    Keyspace keys = new Keyspace(new DiskVersions(host.store()));
    List<WeakReference<byte[]>> written = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      byte[] key = ("key " + i).getBytes(UTF_8);
      keys.put(key, null, Version.NOTHING, 7);
      written.add(new WeakReference<>(key));
    }
    System.gc();
    assertThat(written.stream().filter(key -> key.get() != null).count()).isLessThan(500);
    Leases leases = new Leases();
    keys.commit(leases::apply);
    assertThat(leases.keysOf(7)).hasSameSizeAs(written);
  }

  @Test
  void aRestoreDropsTheOldLeasesBeforeItReads() throws IOException {
    EtcdService service = new EtcdService(host);
    TestContexts contexts = new TestContexts();
    Command grant = Command.newBuilder().setGrant(LeaseGrantRequest.getDefaultInstance()).build();
    service.executeOrdered(new byte[][] {grant.toByteArray()}, List.of(contexts.ordered()));
    assertThatThrownBy(() -> service.restore(InputStream.nullInputStream()))
        .isInstanceOf(IOException.class);
    byte[] tick = Command.newBuilder().setTick(Tick.getDefaultInstance()).build().toByteArray();
    assertThat(
            Reply.parseFrom(service.executeUnordered(tick, contexts.unordered()))
                .getStatus()
                .getLeases())
        .isZero();
  }
}
