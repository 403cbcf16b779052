package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.assertRefused;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.api.MessageContext;
import dev.lockstep.apps.etcd.proto.AlarmMember;
import dev.lockstep.apps.etcd.proto.AlarmRequest;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.MaintenanceGrpc;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.StatusRequest;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.testkit.TestContexts;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Automatic compaction, the alarm of a full store, and the switch to the rules that have them. */
@Timeout(120)
class RetentionTest {
  private static final String VALUE = "v".repeat(100_000);

  private DirectStore store;
  private Connection etcd;

  private void start(String mode, String retention) throws IOException {
    store =
        new DirectStore(
            Map.of(
                StoreParameters.QUOTA,
                "2MiB",
                StoreParameters.MODE,
                mode,
                StoreParameters.RETENTION,
                retention));
    etcd = store.connect(1);
  }

  @AfterEach
  void end() {
    if (store != null) {
      store.close();
    }
  }

  private long compacted() {
    return store.client(1).status().join().getStatus().getCompactRevision();
  }

  private List<AlarmMember> alarms(Connection to) {
    return MaintenanceGrpc.newBlockingStub(to.channel)
        .alarm(AlarmRequest.getDefaultInstance())
        .getAlarmsList();
  }

  @Test
  void theOptionsAreThoseOfEtcd() {
    assertThat(StoreParameters.retention("periodic", "2").getMicros()).isEqualTo(7_200_000_000L);
    assertThat(StoreParameters.retention("periodic", "1h30m").getMicros())
        .isEqualTo(5_400_000_000L);
    assertThat(StoreParameters.retention("revision", "1000").getRevisions()).isEqualTo(1000);
    for (String wrong : List.of("", "-1", "1h!", "1 fortnight", "9".repeat(30))) {
      assertThatThrownBy(() -> StoreParameters.retention("periodic", wrong))
          .hasMessageContaining("like 30m");
    }
    assertThatThrownBy(() -> StoreParameters.retention("revision", "1h"))
        .hasMessageContaining("number of revisions");
    assertThatThrownBy(() -> StoreParameters.retention("daily", "1"))
        .hasMessageContaining("periodic or revision");
  }

  @Test
  void aNumberOfRevisionsIsKeptOnceTheRulesAreSwitched() throws IOException {
    start("revision", "20");
    store.rules = 1;
    for (int i = 0; i < 50; i++) {
      etcd.put(put("k", ""));
    }
    assertThat(compacted()).isNegative();
    assertThat(store.service.warnings()).singleElement().asString().contains("lockstep upgrade");
    store.rules = 2;
    for (int i = 0; i < 50; i++) {
      long revision = etcd.put(put("k", ""));
      assertThat(revision - compacted()).isBetween(20L, 24L);
      store.reload();
    }
  }

  @Test
  void aPeriodIsKeptAlsoAcrossCheckpointsAndOutages() throws IOException {
    start("periodic", "100s");
    for (int second = 1; second <= 300; second++) {
      store.pass(1);
      long revision = etcd.put(put("k", ""));
      if (second > 120) {
        assertThat(revision - compacted()).isBetween(100L, 112L);
        store.reload();
      }
    }
    store.pass(3600);
    store.pass(101);
    assertThat(compacted()).isEqualTo(301);
    assertThat(store.service.stateBytes()).isEqualTo(193);
  }

  @Test
  void aStoreWithRetentionTakesTenTimesItsQuotaBesideAWatcher() throws IOException {
    start("periodic", "1h");
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(get("k")));
      for (int i = 1; i <= 220; i++) {
        etcd.put(put("k", VALUE));
        assertThat(watches.next().getEvents(0).getKv().getVersion()).isEqualTo(i);
      }
    }
    assertThat(store.service.stateBytes())
        .as("most of the room holds history")
        .isBetween(3L << 19, 2L << 20);
    assertThat(alarms(etcd)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 0", "2, 1h"})
  void theAlarmLastsAsLongAsPutsAreRefused(int rules, String retention) throws IOException {
    start("periodic", retention);
    store.rules = rules;
    etcd.fill("ka", 10, VALUE);
    etcd.fill("kb", 10, VALUE);
    assertThat(alarms(etcd)).isEmpty();
    assertRefused(EtcdError.NO_SPACE, () -> etcd.put(put("more", VALUE)));
    store.reload();
    Connection monitor = rules == 1 ? etcd : store.connect(2);
    assertThat(alarms(monitor))
        .map(AlarmMember::getAlarm)
        .containsExactly(AlarmMember.Type.NOSPACE);
    assertThat(
            MaintenanceGrpc.newBlockingStub(monitor.channel)
                .status(StatusRequest.getDefaultInstance())
                .getErrors(0))
        .contains("alarm:NOSPACE");
    long deleted = etcd.delete(prefix("k")).getHeader().getRevision();
    if (retention.equals("0")) {
      assertThat(alarms(monitor)).hasSize(1);
      etcd.compact(deleted);
    }
    assertThat(alarms(monitor)).isEmpty();
    etcd.put(put("more", VALUE));
  }

  /** The digest is of what release 0.3 answers and saves for the same commands. */
  @Test
  void underTheFirstRulesRepliesAndSnapshotsAreThoseOfRelease03() throws Exception {
    try (DirectStore first = new DirectStore("8KiB")) {
      first.rules = 1;
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      Random random = new Random(3);
      RandomRequests requests = new RandomRequests(random);
      byte[] options = {(byte) 0xa0, 6, 1, (byte) 0xa8, 6, 1, (byte) 0xb8, 6, 1, (byte) 0xc0, 6, 1};
      long revision = 1;
      for (int i = 0; i < 3000; i++) {
        Command command =
            i % 50 == 0
                ? Command.newBuilder().setTick(Tick.newBuilder().setSubscribe(true)).build()
                : requests.next(revision, 0);
        byte[] reply =
            first
                .batch(
                    TestContexts.CLIENT,
                    command.toByteString().concat(ByteString.copyFrom(options)).toByteArray())[0];
        revision = Math.max(revision, Reply.parseFrom(reply).getRevision());
        digest.update(reply);
        digest.update(first.snapshot());
      }
      assertThat(HexFormat.of().formatHex(digest.digest(), 0, 8)).isEqualTo("319455654384b586");
    }
  }

  @Test
  void aStoreReclaimsSpaceUntilLiveKeysFillIt() throws IOException {
    start("periodic", "1h");
    for (int i = 0; i < 30; i++) {
      etcd.kv.put(Requests.put("k", VALUE).build());
    }
    assertThat(store.service.reclaimsSpace()).isTrue();
    assertThatThrownBy(() ->
            IntStream.range(0, 30).forEach(i -> etcd.kv.put(Requests.put("k" + i, VALUE).build())))
        .hasMessageContaining("space exceeded");
    assertThat(store.service.reclaimsSpace()).isFalse();
  }

  @Test
  void compactionGoesOnAfterTheTimeWasSetBack() throws IOException {
    start("periodic", "100s");
    long revision = etcd.put(put("k", ""));
    etcd.put(put("k", ""));
    MessageContext.BatchContext ahead =
        new MessageContext.BatchContext(1, 0, 0, Long.MAX_VALUE / 8, 0);
    store.service.executeOrdered(
        new byte[][] {{}}, List.of(new MessageContext(ahead, new UUID(0, 1), 1, 1, 0)));
    store.pass(1);
    store.pass(101);
    assertThat(compacted()).isEqualTo(revision + 1);
  }
}
