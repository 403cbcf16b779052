package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.assertRefused;
import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What watchers cost, and what happens to those that get no events or do not read them. */
@Timeout(120)
@Tag("integration")
class QuietWatchersTest {
  private final DirectStore store = new DirectStore("64MiB");

  @AfterEach
  void end() {
    store.close();
  }

  /** Returns when the gateway gets pushes, and has seen one. */
  private void awaitPushes(Connection etcd, Watches watches) {
    watches.create(Watches.of(get("warm")).setWatchId(-2));
    for (int i = 1; i <= 5; i++) {
      etcd.put(put("warm", ""));
      watches.atLeast(-2, i);
    }
  }

  @Test
  void aWriteIsReadOnlyForItsOwnWatchers() throws IOException {
    Connection etcd = store.connect(1);
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("hot")));
      watches.create(Watches.of(prefix("ho")));
      watches.create(Watches.of(get("hop").setRangeEnd(bytes("hou"))));
      watches.create(Watches.of(get("h").setRangeEnd(KeyRange.ZERO)));
      for (int i = 0; i < 300; i++) {
        watches.create(Watches.of(prefix("hot/" + i)));
      }
      awaitPushes(etcd, watches);
      long before = store.bytesAsked.get();
      for (int i = 1; i <= 20; i++) {
        etcd.put(put("cold", ""));
        etcd.put(put("hot", ""));
        watches.atLeast(0, i);
      }
      assertThat(watches.progress()).isEqualTo(46);
      assertThat(List.of(0L, 1L, 2L, 3L, 4L))
          .map(id -> watches.events(id).size())
          .containsExactly(20, 20, 20, 25, 0);
      assertThat(store.bytesAsked.get() - before).isLessThan(3000);
    }
  }

  @Test
  void aLostPushLosesNoEvent() throws IOException {
    Connection etcd = store.connect(1);
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("k")));
      awaitPushes(etcd, watches);
      synchronized (store) {
        store.dropsPushes = true;
        store.client(2).write(Command.newBuilder().setPut(put("k", ""))).join();
        store.dropsPushes = false;
        store.client(2).write(Command.newBuilder().setPut(put("other", ""))).join();
      }
      assertThat(watches.atLeast(0, 1)).hasSize(1);
      store.dropsPushes = true;
      etcd.put(put("k", ""));
      assertThat(watches.atLeast(0, 2)).hasSize(2);
    }
  }

  @Test
  void aGatewayThatLagsBehindACompactionStillGetsItsEventsForAWhile() throws IOException {
    Connection etcd = store.connect(1);
    StoreClient other = store.client(2);
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("quiet")));
      watches.create(Watches.of(get("k")));
      awaitPushes(etcd, watches);
      store.dropsPushes = true;
      synchronized (store) {
        for (int i = 0; i < 3; i++) {
          other.write(Command.newBuilder().setPut(put("k", "v".repeat(10_000)))).join();
        }
        other
            .write(Command.newBuilder().setCompact(CompactionRequest.newBuilder().setRevision(9)))
            .join();
        store.reload();
      }
      assertRefused(EtcdError.COMPACTED, () -> etcd.range(get("k").setRevision(8)));
      etcd.put(put("quiet", ""));
      assertThat(watches.next().getCanceled()).isFalse();
      assertThat(watches.atLeast(1, 3)).hasSize(3);
      assertThat(watches.atLeast(0, 1)).hasSize(1);
      watches.create(Watches.of(get("k")).setStartRevision(8));
      assertThat(watches.cancellation(2).getCompactRevision()).isEqualTo(9);
      for (int i = 0; i < 6; i++) {
        store.pass(2);
      }
      assertThat(store.service.stateBytes()).isLessThan(20_000);
    }
  }

  @Test
  @Tag("slow")
  void progressIsNotifiedBesideAWatchOfTheFuture() throws IOException {
    Connection etcd = store.connect(1);
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("b")).setStartRevision(1000).setProgressNotify(true));
      watches.create(Watches.of(get("a")).setProgressNotify(true));
      etcd.put(put("c", ""));
      WatchResponse progress = watches.next();
      assertThat(List.of(progress.getWatchId(), progress.getHeader().getRevision()))
          .containsExactly(1L, 2L);
    }
  }

  @Test
  void theNumberOfStreamsIsBounded() throws Exception {
    // There is room for 16, of which one login gets three quarters.
    Connection etcd = store.connect(1, Connection.withMemory(128 << 10));
    List<Watches> open = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      open.add(new Watches(etcd.channel));
      open.get(i).create(Watches.of(get("a")));
    }
    try (Watches beyond = new Watches(etcd.channel)) {
      assertRefused(EtcdError.TOO_MANY_REQUESTS, beyond::next);
      etcd.put(put("a", ""));
    }
    open.forEach(Watches::close);
    Await.until(
        "their end",
        () -> new Json(etcd.port).get("/metrics").body().contains("lockstep_etcd_streams 0.0\n"));
    assertThat(etcd.keepAlive(7).getId()).isEqualTo(7);
  }

  @Test
  @Tag("slow")
  void streamsThatAreNotReadAreDroppedWhenTheyAreTooMany() throws Exception {
    Connection etcd = store.connect(1, Connection.withMemory(4 << 20));
    for (int i = 0; i < 6; i++) {
      var slow = WatchGrpc.newBlockingV2Stub(store.connect(1).channel).watch();
      slow.write(WatchRequest.newBuilder().setCreate(Watches.of(get("k"))).build());
      assertThat(slow.read().getCreated()).isTrue();
    }
    for (int i = 0; i < 100; i++) {
      etcd.put(put("k", "v".repeat(200_000)));
    }
    Await.until(
        "the drops",
        () ->
            Pattern.compile("lockstep_etcd_streams [0-4]\\.0\n")
                .matcher(new Json(etcd.port).get("/metrics").body())
                .find());
  }
}
