package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseRevokeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.PutResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class OnDiskTest {
  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest.Builder put(ByteString key, String value) {
    return PutRequest.newBuilder().setKey(key).setValue(text(value));
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(KeyRange.ZERO).setRangeEnd(KeyRange.ZERO);
  }

  @Test
  void keysWithZerosKeepTheirOrderAndALongOneIsRefused() throws IOException {
    List<ByteString> keys =
        Stream.of(
                new byte[] {0},
                new byte[8_000],
                new byte[] {0, 1},
                new byte[] {0, -1},
                new byte[] {1},
                new byte[] {1, 0})
            .map(ByteString::copyFrom)
            .toList();
    try (DirectStore store = DirectStore.onDisk("1MiB")) {
      Connection etcd = store.connect(1);
      keys.forEach(key -> etcd.kv.put(put(key, "old").build()));
      long revision = etcd.kv.put(put(keys.get(0), "new").build()).getHeader().getRevision();
      assertThatThrownBy(() -> etcd.kv.put(put(ByteString.copyFrom(new byte[8_001]), "").build()))
          .hasMessageContaining("too large");
      assertThat(etcd.kv.range(all().setRevision(revision - 1).build()).getKvsList())
          .allMatch(record -> record.getValue().equals(text("old")))
          .extracting(KeyValue::getKey)
          .isEqualTo(keys);
      assertThat(etcd.kv.range(all().setCountOnly(true).build()).getCount()).isEqualTo(keys.size());
    }
  }

  @Test
  void underVersion2APutDoesNotReadTheValueThatItReplaces() throws IOException {
    TestHost host = new TestHost(Map.of(ReservedParameters.STORE, ReservedParameters.DISK));
    try (DirectStore store = new DirectStore(host)) {
      Connection etcd = store.connect(1);
      etcd.kv.put(put(text("k"), "a").build());
      assertThat(host.store().get(text("lk").toByteArray())).as("as in 0.4").hasSize(20);

      store.contexts.upgrade(store.service, 2);
      etcd.kv.put(put(text("k"), "b").build());
      store.reload();
      PutResponse third = etcd.kv.put(put(text("k"), "c").setPrevKv(true).build());
      assertThat(third.getPrevKv().getValue()).isEqualTo(text("b"));
      etcd.kv.put(put(text("k"), "").setIgnoreValue(true).build());
      assertThat(etcd.kv.range(all().build()).getKvs(0).getValue()).isEqualTo(text("c"));

      // Without the newest version, a put that read it would fail.
      List<byte[]> versionRows = new ArrayList<>();
      host.store().scan(new byte[] {'v'}, new byte[] {'w'}, (row, value) -> versionRows.add(row));
      host.store().delete(versionRows.get(0));
      etcd.kv.put(put(text("k"), "e").build());
      assertThat(etcd.kv.range(all().build()).getKvs(0))
          .extracting(KeyValue::getCreateRevision, KeyValue::getVersion, KeyValue::getValue)
          .containsExactly(2L, 5L, text("e"));
    }
  }

  @Test
  @Tag("slow")
  void historyAndLeasesSurviveARestartOfAllAndAStateTransfer(@TempDir Path folder)
      throws Exception {
    try (ReplicatedStore store =
            new ReplicatedStore(
                builder -> builder.storeOnDisk().withoutTls().onDisk(folder).checkpointPeriod(20));
        Connection etcd = new Connection(store.gateway(true))) {
      long lease =
          etcd.leases.leaseGrant(LeaseGrantRequest.newBuilder().setTtl(600).build()).getId();
      etcd.kv.put(put(text("leased"), "v").setLease(lease).build());
      for (int i = 0; i < 120; i++) {
        etcd.kv.put(put(text("k" + i % 30), (i + ";").repeat(50_000)).build());
      }
      etcd.kv.compact(CompactionRequest.newBuilder().setRevision(60).setPhysical(true).build());
      IntStream.range(0, 4).forEach(store.cluster::kill);
      store.cluster.wipe(3);
      IntStream.range(0, 4).forEach(store.cluster::restart);
      while (!store.cluster.replica(3).status().isHealthy()) {
        etcd.kv.put(put(text("tick"), "").build());
        Thread.sleep(50);
      }
      store.cluster.kill(2);
      assertThat(
              etcd.kv
                  .range(RangeRequest.newBuilder().setKey(text("k0")).setRevision(70).build())
                  .getKvs(0)
                  .getValue()
                  .toStringUtf8())
          .startsWith("60;");
      etcd.leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setId(lease).build());
      assertThat(etcd.kv.range(RangeRequest.newBuilder().setKey(text("leased")).build()).getCount())
          .isZero();
    }
  }
}
