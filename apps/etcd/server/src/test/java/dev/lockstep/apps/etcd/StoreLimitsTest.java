package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.assertRefused;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static dev.lockstep.apps.etcd.Requests.putOp;
import static dev.lockstep.apps.etcd.Requests.rangeOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseLeasesRequest;
import dev.lockstep.apps.etcd.proto.PolicyChange;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.testkit.TestContexts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Paging, the quota, and the limits of one request and one batch. */
@Timeout(120)
@Tag("integration")
class StoreLimitsTest {
  private static final String MEGABYTE = "v".repeat(1 << 20);

  private final DirectStore store = new DirectStore("64MiB");

  @AfterEach
  void end() {
    store.close();
  }

  @Test
  void pagesOfARangeAddUpAtEveryRevisionAndInBothDirections() throws IOException {
    Connection etcd = store.connect(1);
    etcd.fill("k", 384, "v".repeat(10_000));
    for (int i = 0; i < 40; i++) {
      etcd.put(put("k000007", "hot" + i));
    }
    long old = etcd.put(put("other", ""));
    List<String> all = etcd.keys(prefix("k").setKeysOnly(true));
    assertThat(all).hasSize(384).isSorted();
    List<String> reversed = new ArrayList<>(all);
    Collections.reverse(reversed);
    for (long revision : new long[] {0, old}) {
      RangeRequest.Builder range = prefix("k").setRevision(revision);
      assertThat(etcd.keys(range)).isEqualTo(all);
      RangeResponse limited = etcd.range(range.setLimit(250));
      assertThat(limited.getKvsCount()).isEqualTo(250);
      assertThat(limited.getMore()).isTrue();
      assertThat(limited.getCount()).isEqualTo(384);
      assertThat(etcd.range(range.setLimit(384)).getMore()).isFalse();
      assertThat(etcd.keys(range.setLimit(300).setSortOrder(RangeRequest.SortOrder.DESCEND)))
          .isEqualTo(reversed.subList(0, 300));
      etcd.delete(prefix("k0001"));
    }
  }

  @Test
  void aFullStoreRefusesPutsUntilItIsCompacted() throws IOException {
    Connection etcd = store.connect(1);
    for (int i = 0; i < 63; i++) {
      etcd.put(put("big", MEGABYTE));
    }
    assertRefused(EtcdError.NO_SPACE, () -> etcd.put(put("big", MEGABYTE)));
    assertRefused(
        EtcdError.NO_SPACE, () -> etcd.txn(putOp(put("small", "")), putOp(put("big", MEGABYTE))));
    assertThat(etcd.keys(get("small"))).as("the transaction is undone").isEmpty();
    etcd.compact(etcd.delete(get("big")).getHeader().getRevision());
    assertThat(store.service.stateBytes()).isLessThan(1000);
    assertThat(etcd.put(put("big", MEGABYTE))).isEqualTo(66);
  }

  @Test
  void compactedDeletionsDoNotCountAgainstTheQuota() throws IOException {
    Connection etcd = store.connect(1);
    etcd.fill("k", 50, "");
    etcd.compact(etcd.delete(prefix("k")).getHeader().getRevision());
    assertThat(store.service.stateBytes()).isZero();
    store.reload();
    etcd.compact(etcd.put(put("k", "")));
    assertThat(store.service.stateBytes()).isEqualTo(193);
  }

  @Test
  void thereAreNoMoreLeasesThanAListCanHold() throws IOException {
    store.rules = 1;
    byte[][] grants = new byte[50_001][];
    LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder().setTtl(600);
    Arrays.fill(grants, Command.newBuilder().setGrant(grant).build().toByteArray());
    store.batch(TestContexts.CLIENT, grants);
    store.batch(TestContexts.CLIENT, grants);
    Connection etcd = store.connect(1);
    assertRefused(EtcdError.NO_SPACE, () -> etcd.grant(600));
    assertThat(etcd.leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount())
        .isEqualTo(100_000);
    store.rules = 2;
    etcd.grant(600);
    assertThat(etcd.leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount())
        .isEqualTo(100_001);
  }

  @Test
  void oneClientCannotUseUpABatch() throws IOException {
    store.connect(1).put(put("big", MEGABYTE));
    byte[][] commands = new byte[100][];
    PolicyChange unsigned = PolicyChange.getDefaultInstance();
    Arrays.fill(commands, Command.newBuilder().setSetPolicy(unsigned).build().toByteArray());
    RangeQuery.Builder query = RangeQuery.newBuilder().setRequest(get("big"));
    commands[99] = Command.newBuilder().setRange(query).build().toByteArray();
    List<UUID> clients = new ArrayList<>(Collections.nCopies(99, new UUID(0, 9)));
    clients.add(TestContexts.CLIENT);
    synchronized (store) {
      byte[][] replies = store.service.executeOrdered(commands, new TestContexts().batch(clients));
      assertThat(Reply.parseFrom(replies[99]).hasRange()).isTrue();
    }
  }

  @Test
  void underTheFirstRulesWhatCannotBePagedIsRefusedAndChangesNothing() throws IOException {
    store.rules = 1;
    Connection etcd =
        store.connect(1, new Gateway.Options(Connection.anyPort().address(), null, null, 8 << 20));
    for (int i = 0; i < 17; i++) {
      etcd.put(put("k" + i, MEGABYTE));
    }
    assertRefused(EtcdError.TOO_LARGE, () -> etcd.put(put("k", "v".repeat(1600 << 10))));
    assertThatThrownBy(() -> etcd.txn(putOp(put("a", "")), rangeOp(prefix("k"))))
        .hasMessageContainingAll("too large", "lockstep upgrade");
    assertRefused(
        EtcdError.TOO_LARGE,
        () -> etcd.range(prefix("k").setSortTarget(RangeRequest.SortTarget.MOD)));
    assertRefused(EtcdError.TOO_LARGE, () -> etcd.range(prefix("k"))); // the gateway's memory
    assertThat(etcd.range(prefix("k").setLimit(3)).getHeader().getRevision()).isEqualTo(18);

    TxnRequest wide =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(64, rangeOp(get("a")))).build();
    RequestOp[] nested = new RequestOp[64];
    Arrays.fill(nested, RequestOp.newBuilder().setTxn(wide).build());
    assertRefused(EtcdError.TOO_MANY_OPERATIONS, () -> etcd.txn(nested));
  }

  @Test
  void aBatchThatHasCostTooMuchServesOnlySmallCommands() throws IOException {
    store.connect(1).put(put("big", MEGABYTE));
    byte[][] commands = new byte[41][];
    RangeQuery.Builder query = RangeQuery.newBuilder().setRequest(get("big"));
    Arrays.fill(commands, Command.newBuilder().setRange(query).build().toByteArray());
    commands[40] = Command.newBuilder().setPut(put("small", "")).build().toByteArray();
    byte[][] replies = store.batch(TestContexts.CLIENT, commands);
    assertThat(Reply.parseFrom(replies[15]).getError()).isZero();
    assertThat(Reply.parseFrom(replies[16]).getError())
        .isEqualTo(EtcdError.TOO_MANY_REQUESTS.number());
    assertThat(Reply.parseFrom(replies[40]).hasPut()).isTrue();
  }

  @Test
  @Tag("release")
  void manyKeysAreDeletedAtOnceAndShareALeaseAfterTheUpgrade() throws IOException {
    store.rules = 1;
    Connection etcd = store.connect(1);
    etcd.fill("k", 100_001, "");
    long old = etcd.put(put("other", "")) - 1;
    assertThat(etcd.range(prefix("k").setRevision(old).setLimit(1)).getCount()).isEqualTo(100_001);
    assertThatThrownBy(() -> etcd.delete(prefix("k"))).hasMessageContaining("lockstep upgrade");
    RangeRequest.Builder newest =
        prefix("k")
            .setLimit(1)
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .setSortOrder(RangeRequest.SortOrder.DESCEND);
    assertThat(etcd.keys(newest)).containsExactly("k099968");
    store.reload();
    store.rules = 2;
    try (Watches watches = new Watches(etcd.channel)) {
      watches.create(Watches.of(prefix("k")));
      etcd.compact(etcd.delete(prefix("k")).getHeader().getRevision());
      assertThat(watches.next().getEventsCount()).isEqualTo(100_001);
    }
    long lease = etcd.grant(600);
    for (int from = 0; from < 100_100; from += 100) {
      etcd.txn(
          IntStream.range(from, from + 100)
              .mapToObj(i -> putOp(put("l" + i, "").setLease(lease)))
              .toArray(RequestOp[]::new));
    }
    etcd.revoke(lease);
    assertThat(etcd.keys(prefix("l"))).isEmpty();
  }

  @Test
  void damagedCommandsAndSnapshotsNeverThrowAndReadsChangeNothing() throws IOException {
    Random random = new Random(1);
    RandomRequests requests = new RandomRequests(random);
    int refused = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] command = requests.next(1 + i / 4, 0).toByteArray();
      if (random.nextBoolean()) {
        command[random.nextInt(command.length)] = (byte) random.nextInt();
      }
      long before = store.service.stateBytes();
      byte[] state = i % 50 == 0 ? store.snapshot() : null;
      store.read(TestContexts.CLIENT, command);
      assertThat(store.service.stateBytes()).isEqualTo(before);
      assertThat(state == null || Arrays.equals(state, store.snapshot())).isTrue();
      refused +=
          Reply.parseFrom(store.batch(TestContexts.CLIENT, command)[0]).getError() > 0 ? 1 : 0;
    }
    assertThat(refused).isBetween(500, 2500);
    store.reload();
    byte[] snapshot = store.snapshot();
    int rejected = 0;
    for (int i = 0; i < 300; i++) {
      byte[] damaged = snapshot.clone();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        store.newService().restore(new ByteArrayInputStream(damaged));
      } catch (IOException e) {
        rejected++;
      }
    }
    assertThat(rejected).isPositive();
  }
}
