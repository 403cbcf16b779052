package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.EventsQuery;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseRevokeRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands run in a JVM whose heap is a quarter of the state on disk. */
@Timeout(300)
@Tag("integration")
class SmallHeapTest {
  private static final long LEASE = 7;
  private static final DeleteRangeRequest DELETE_ALL =
      DeleteRangeRequest.newBuilder().setKey(KeyRange.ZERO).setRangeEnd(KeyRange.ZERO).build();

  @TempDir Path folder;

  @Test
  void largeValues() throws Exception {
    SmallHeap.run(folder, 64, heap -> new Filled(heap, 10, 1 << 20, 0).readDeleteAndCompact());
  }

  @Test
  @Tag("release")
  void manyLongKeys() throws Exception {
    SmallHeap.run(folder, 64, heap -> new Filled(heap, 4000, 16_000, 0).readDeleteAndCompact());
  }

  /** The keys of leases stay on the heap. Here there is no room for a second copy. */
  @Test
  @Tag("release")
  void leasedKeysAreRestoredAndDeleted() throws Exception {
    SmallHeap.run(
        folder,
        48,
        heap -> {
          Filled filled = new Filled(heap, 8000, 32_000, LEASE);
          SmallHeap.reload(filled.store.service);
          assertThat(
                  filled.call(Command.newBuilder().setDelete(DELETE_ALL)).getDelete().getDeleted())
              .isEqualTo(filled.count);
          assertThat(filled.keysOfLease()).isZero();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void aLeaseWithManyKeysEnds(boolean expires) throws Exception {
    SmallHeap.run(
        folder,
        32,
        heap -> {
          Filled filled = new Filled(heap, 6, 800, LEASE);
          assertThat(filled.keys()).isEqualTo(filled.count);
          if (expires) {
            filled.store.pass(2);
          } else {
            filled.call(
                Command.newBuilder().setRevoke(LeaseRevokeRequest.newBuilder().setId(LEASE)));
          }
          assertThat(filled.keys()).isZero();
        });
  }

  @Test
  @Tag("release")
  void aDeletionReturnsManySmallRecords() throws Exception {
    SmallHeap.run(
        folder,
        32,
        heap -> {
          Filled filled = new Filled(heap, 6, 100_000, 0);
          int small = 200_000;
          for (int i = 0; i < small; i++) {
            filled.call(Command.newBuilder().setPut(Requests.put("s" + i, "v")));
          }
          Command delete =
              Command.newBuilder()
                  .setDelete(Requests.deleteOp(Requests.prefix("s")).getDelete())
                  .build();
          assertThat(filled.store.batch(TestContexts.CLIENT, delete.toByteArray())[0].length)
              .isGreaterThan(20 * small);
        });
  }

  private static final class Filled {
    final DirectStore store;
    final ByteString value;
    final int count;

    Filled(SmallHeap heap, int keyBytes, int valueBytes, long lease) {
      store = new DirectStore(heap.host(new TestHost(Map.of(StoreParameters.QUOTA, "4GiB"))));
      value = ByteString.copyFrom(new byte[valueBytes]);
      call(Command.newBuilder().setGrant(LeaseGrantRequest.newBuilder().setId(LEASE).setTtl(2)));
      count =
          heap.fill(i ->
              call(
                  Command.newBuilder()
                      .setPut(
                          Requests.put(("%0" + keyBytes + "d").formatted(i), "")
                              .setValue(value)
                              .setLease(lease))));
    }

    Reply call(Command.Builder command) {
      return StoreClient.await(store.client(1).write(command));
    }

    long keys() {
      return store.client(1).status().join().getStatus().getKeys();
    }

    int keysOfLease() {
      return call(Command.newBuilder()
              .setTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(LEASE).setKeys(true)))
          .getLease()
          .getKeysCount();
    }

    private List<KeyValue> range(RangeRequest.Builder request) {
      return call(Command.newBuilder().setRange(RangeQuery.newBuilder().setRequest(request)))
          .getRange()
          .getResponse()
          .getKvsList();
    }

    void readDeleteAndCompact() {
      for (RangeRequest.SortTarget target :
          List.of(RangeRequest.SortTarget.MOD, RangeRequest.SortTarget.VALUE)) {
        assertThat(
                range(
                    Requests.prefix("0")
                        .setSortTarget(target)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setLimit(2)))
            .extracting(KeyValue::getValue)
            .containsExactly(value, value);
      }
      assertThatThrownBy(
              () -> call(Command.newBuilder().setDelete(DELETE_ALL.toBuilder().setPrevKv(true))))
          .hasMessageContaining(EtcdError.TOO_LARGE.text());
      TxnRequest.Builder txn =
          TxnRequest.newBuilder()
              .addCompare(
                  Compare.newBuilder()
                      .setKey(KeyRange.ZERO)
                      .setRangeEnd(KeyRange.ZERO)
                      .setVersion(1))
              .addSuccess(RequestOp.newBuilder().setDelete(DELETE_ALL));
      TxnRequest.Builder rolledBack =
          txn.clone().addSuccess(Requests.rangeOp(Requests.prefix("0").setRevision(count)));
      assertThatThrownBy(() -> call(Command.newBuilder().setTxn(rolledBack)))
          .hasMessageContaining(EtcdError.TOO_LARGE.text());
      Reply deleted = call(Command.newBuilder().setTxn(txn));
      assertThat(deleted.getTxn().getResponses(0).getDelete().getDeleted()).isEqualTo(count);
      readHistoryAndCompact(deleted.getRevision());
    }

    private void readHistoryAndCompact(long revision) {
      assertThat(range(Requests.prefix("0").setRevision(revision - 1))).isNotEmpty();
      for (long from : List.of(1L, revision)) {
        EventsQuery.Builder watch =
            EventsQuery.newBuilder()
                .addSpans(
                    KeySpan.newBuilder()
                        .setKey(KeyRange.ZERO)
                        .setRangeEnd(KeyRange.ZERO)
                        .setPrevKv(true))
                .setFromRevision(from)
                .setToRevision(revision);
        assertThat(call(Command.newBuilder().setEvents(watch)).getEvents().getEventsCount())
            .isPositive();
      }
      call(Command.newBuilder().setCompact(CompactionRequest.newBuilder().setRevision(revision)));
      while (store.client(1).status().join().getStatus().getSweeping()) {
        store.pass(2);
      }
      assertThat(store.service.stateBytes()).isZero();
    }
  }
}
