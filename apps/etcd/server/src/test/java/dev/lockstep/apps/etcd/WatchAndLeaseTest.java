package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.assertRefused;
import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.ImportPart;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LockGrpc;
import dev.lockstep.apps.etcd.proto.LockRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the comparison with etcd cannot show: time, lost pushes, slow readers, going back. */
@Timeout(120)
class WatchAndLeaseTest {
  private final DirectStore store = new DirectStore("64MiB");
  private Connection etcd;

  @BeforeEach
  void begin() throws IOException {
    etcd = store.connect(1);
  }

  @AfterEach
  void end() {
    store.close();
  }

  @Test
  void leasesExpireByDeadlineWithARevisionEachAndAnOutageCountsTwoSeconds() throws IOException {
    long later = etcd.grant(6);
    long sooner = etcd.grant(5);
    etcd.put(put("later", "").setLease(later));
    etcd.put(put("moved", "").setLease(later));
    etcd.put(put("moved", ""));
    etcd.put(put("sooner", "").setLease(sooner));
    store.reload();
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("a").setRangeEnd(KeyRange.ZERO)));
      store.pass(3600);
      store.pass(2);
      assertThat(etcd.keys(get("sooner"))).hasSize(1);
      store.pass(2);
      assertThat(watches.atLeast(0, 2))
          .map(event -> event.getKv().getKey().toStringUtf8() + event.getKv().getModRevision())
          .containsExactly("sooner6", "later7");
    }
    assertThat(etcd.keys(get("moved"))).hasSize(1);
    assertThat(etcd.keepAlive(later).getTtl()).isZero();
  }

  @Test
  @Tag("integration")
  void watchesAreCompleteWithoutPushesAndProgressFollowsAllEvents() throws IOException {
    store.dropsPushes = true;
    Connection other = store.connect(2);
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(prefix("k")));
      for (int i = 0; i < 30; i++) {
        other.put(put("k", "v".repeat(100_000)));
      }
      assertThat(watches.atLeast(0, 30))
          .map(event -> event.getKv().getModRevision())
          .isEqualTo(LongStream.rangeClosed(2, 31).boxed().toList());
      watches.create(Watches.of(prefix("k")).setStartRevision(1));
      assertThat(watches.progress()).isEqualTo(31);
      assertThat(watches.events(1)).hasSize(30);
    }
  }

  @Test
  void aRevisionLargerThanAPageArrivesWholeOrInFragments() {
    for (int i = 0; i < 8; i++) {
      etcd.put(put("k" + i, "v".repeat(1 << 20)));
    }
    try (Watches whole = new Watches(etcd.channel);
        Watches split = new Watches(etcd.channel)) {
      whole.create(Watches.of(prefix("k")).setPrevKv(true));
      split.create(Watches.of(prefix("k")).setPrevKv(true).setFragment(true));
      etcd.delete(prefix("k"));
      assertThat(whole.next().getEventsList()).hasSize(8).allMatch(Event::hasPrevKv);
      for (int i = 0; i < 8; i++) {
        assertThat(split.next().getFragment()).isEqualTo(i < 7);
      }
    }
  }

  @Test
  void onlyTheWatcherWhoseRevisionDoesNotFitTheGatewayIsCancelled() throws IOException {
    Connection small =
        store.connect(2, new Gateway.Options(Connection.anyPort().address(), null, null, 2 << 20));
    for (int i = 0; i < 4; i++) {
      etcd.put(put("k" + i, "v".repeat(1 << 20)));
    }
    try (Watches watches = new Watches(small.channel)) {
      watches.create(Watches.of(prefix("k")).setPrevKv(true));
      watches.create(Watches.of(prefix("k")));
      etcd.delete(prefix("k"));
      assertThat(watches.cancellation(0).getCancelReason()).isEqualTo(EtcdError.TOO_LARGE.text());
      assertThat(watches.atLeast(1, 4)).hasSize(4);
    }
  }

  @Test
  void aWatcherThatDoesNotReadDelaysNobodyAndIsCancelledBehindACompaction() throws Exception {
    try (Watches fast = new Watches(etcd.channel)) {
      var slow = WatchGrpc.newBlockingV2Stub(store.connect(1).channel).watch();
      slow.write(WatchRequest.newBuilder().setCreate(Watches.of(get("k"))).build());
      assertThat(slow.read().getCreated()).isTrue();
      fast.create(Watches.of(get("k")));
      for (int i = 1; i <= 40; i++) {
        etcd.put(put("k", "v".repeat(1 << 20)));
        assertThat(fast.next().getEvents(0).getKv().getVersion()).isEqualTo(i);
        fast.events(0).clear();
      }
      etcd.compact(41);
      long version = 0;
      WatchResponse response = slow.read();
      for (; !response.getCanceled(); response = slow.read()) {
        assertThat(response.getEvents(0).getKv().getVersion()).isEqualTo(++version);
      }
      assertThat(version).as("what the network buffers hold").isLessThan(20);
      assertThat(response.getCompactRevision()).isEqualTo(41);
    }
  }

  @Test
  @Tag("integration")
  void watchersAreCancelledWhenTheStoreGoesBack() throws IOException {
    byte[] backup = store.snapshot();
    etcd.put(put("k", "forgotten"));
    etcd.put(put("k", "forgotten"));
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("k")));
      store.restore(backup);
      assertThat(watches.cancellation(0).getCompactRevision()).isEqualTo(1);
      watches.create(Watches.of(get("k")));
      etcd.put(put("k", "new"));
      assertThat(watches.atLeast(1, 1).get(0).getKv().getModRevision()).isEqualTo(2);
    }
  }

  @Test
  void aContenderThatGivesUpLeavesTheQueue() throws Exception {
    LockRequest.Builder lock = LockRequest.newBuilder().setName(bytes("l"));
    LockGrpc.newBlockingStub(etcd.channel).lock(lock.build());
    Future<?> waiting = LockGrpc.newFutureStub(etcd.channel).lock(lock.build());
    Await.until("the second key", () -> etcd.keys(prefix("l/")).size() == 2);
    assertThat(waiting).isNotDone();
    waiting.cancel(true);
    Await.until("its deletion", () -> etcd.keys(prefix("l/")).size() == 1);
  }

  @Test
  void aRepeatedCallThatGivesUpLeavesTheFirstCallsKey() throws Exception {
    LockRequest.Builder lock = LockRequest.newBuilder().setName(bytes("l"));
    ByteString held = LockGrpc.newBlockingStub(etcd.channel).lock(lock.build()).getKey();
    lock.setLease(etcd.grant(60));
    Future<?> first = LockGrpc.newFutureStub(etcd.channel).lock(lock.build());
    Await.until("the second key", () -> etcd.keys(prefix("l/")).size() == 2);
    Future<?> repeated = LockGrpc.newFutureStub(etcd.channel).lock(lock.build());
    etcd.range(get("a")); // follows that call on the connection
    repeated.cancel(true);
    etcd.range(get("a"));
    etcd.delete(RangeRequest.newBuilder().setKey(held));
    first.get();
    assertThat(etcd.keys(prefix("l/"))).hasSize(1);
  }

  @Test
  void anUnfinishedImportIsNeverServedAndCanBeRepeated() throws IOException {
    KeyValue.Builder record =
        KeyValue.newBuilder().setCreateRevision(5).setModRevision(9).setVersion(2);
    ImportPart.Builder part = ImportPart.newBuilder().setFirst(true).setRevision(10);
    Consumer<ImportPart.Builder> send =
        each -> StoreClient.await(store.client(1).write(Command.newBuilder().setImportPart(each)));
    send.accept(part.clone().setId(1).addKvs(record.setKey(bytes("stale"))));
    store.reload();
    assertRefused(EtcdError.IMPORTING, () -> etcd.range(get("stale")));
    send.accept(part.setId(2).setLast(true).addKvs(record.setKey(bytes("s"))));
    store.reload();
    assertThat(etcd.range(prefix("s")).getKvsList()).containsExactly(record.build());
    assertThat(etcd.put(put("s", ""))).isEqualTo(12);
    assertThatThrownBy(() -> send.accept(part)).hasMessage(EtcdError.NOT_EMPTY.text());
  }
}
