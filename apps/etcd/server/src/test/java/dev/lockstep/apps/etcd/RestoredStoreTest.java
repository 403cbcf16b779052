package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored store gives out no revision that a client may hold. */
@Timeout(60)
class RestoredStoreTest {
  private static long put(DirectStore store, String value) {
    return store
        .client(1)
        .write(Command.newBuilder().setPut(Requests.put("k", value)))
        .join()
        .getRevision();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRevisionJumpsOnceAndOnlyUnderTheNewVersion(boolean onDisk) throws IOException {
    Map<String, String> parameters =
        onDisk ? Map.of(ReservedParameters.STORE, ReservedParameters.DISK) : Map.of();
    try (DirectStore store = new DirectStore(new TestHost(parameters).restoredAfter(List.of(1L)))) {
      put(store, "a");
      long oneVersion = store.service.stateBytes();
      assertThat(put(store, "b")).as("the log of release 0.4").isEqualTo(3);
      store.contexts.upgrade(store.service, 2);
      store.pass(1);
      long compacted = store.client(1).status().join().getStatus().getCompactRevision();
      assertThat(compacted).isBetween(1L << 49, 1L << 53);
      assertThat(store.service.stateBytes()).isEqualTo(oneVersion);
      store.reload();
      store.pass(1);
      assertThat(put(store, "c")).isEqualTo(compacted + 1);
    }
  }

  private static DirectStore restoredAt(long... instances) {
    return new DirectStore(
        new TestHost(Map.of()).restoredAfter(LongStream.of(instances).boxed().toList()));
  }

  @Test
  void aShortRevisionOutrunsAStoreAtFullSpeed() {
    try (DirectStore store = restoredAt(1, 2)) {
      store.contexts.upgrade(store.service, EtcdService.VERSION);
      put(store, "before");
      long first = put(store, "after one restore");
      store.clock.advance(Duration.ofSeconds(1));
      assertThat(first).isGreaterThan(1L << 40);
      assertThat(put(store, "after two")).isBetween(first + 100_000, 100_000_000_000_000L);
    }
  }

  @Test
  void anOlderBackupOfAStoreWithLongRevisionsGetsThemToo() {
    TestHost host = new TestHost(Map.of()).restoredAfter(List.of(1L));
    try (DirectStore store = new DirectStore(host.restoredInVersions(List.of(2)))) {
      store.contexts.upgrade(store.service, EtcdService.VERSION);
      put(store, "in the backup");
      assertThat(put(store, "restored")).isGreaterThan(1L << 49);
    }
  }

  @Test
  void aStoreWithLongRevisionsKeepsThem() {
    try (DirectStore store = restoredAt(1, 3)) {
      store.contexts.upgrade(store.service, 2);
      put(store, "before");
      long first = put(store, "restored by release 0.5");
      store.contexts.upgrade(store.service, EtcdService.VERSION);
      assertThat(put(store, "upgraded")).isEqualTo(first + 1);
      store.clock.advance(Duration.ofSeconds(1));
      assertThat(put(store, "restored again")).isGreaterThanOrEqualTo(first + 999_000);
    }
  }
}
