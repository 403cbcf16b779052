package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.assertRefused;
import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static dev.lockstep.apps.etcd.Requests.putOp;
import static dev.lockstep.apps.etcd.Requests.rangeOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.AccessRule;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.ImportPart;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.PolicyChange;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.AccessRules;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.io.IOException;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The store's own rules in a group without an access policy, whatever a gateway sends. */
@Timeout(120)
class AccessTest {
  private static final EtcdError DENIED = EtcdError.PERMISSION_DENIED;

  private final DirectStore store = new DirectStore("1MiB");
  private Connection admin;
  private Connection app;

  private static AccessRule.Builder rule(int client, String prefix) {
    return AccessRule.newBuilder()
        .setClient(AccessRules.identity(new UUID(0, client)))
        .setPrefix(bytes(prefix));
  }

  private void setPolicy(long serial, byte[] approval, AccessRule.Builder... rules) {
    Policy.Builder policy = Policy.newBuilder().setSerial(serial).setQuotaBytes(1 << 20);
    policy.addRules(rule(1, "").setRead(true).setWrite(true).setCompact(true));
    Stream.of(rules).forEach(policy::addRules);
    PolicyChange.Builder change =
        PolicyChange.newBuilder()
            .setPolicy(policy.build().toByteString())
            .setApproval(ByteString.copyFrom(approval));
    StoreClient.await(store.client(9).write(Command.newBuilder().setSetPolicy(change)));
  }

  @BeforeEach
  void begin() throws IOException {
    setPolicy(
        1,
        DirectStore.APPROVAL,
        rule(2, "app/").setRead(true).setWrite(true),
        rule(2, "public/").setRead(true),
        rule(2, "inbox/").setWrite(true));
    store.reload();
    admin = store.connect(1);
    app = store.connect(2);
  }

  @AfterEach
  void end() {
    store.close();
  }

  @Test
  void rulesCoverRangesComparesBothBranchesAndPreviousValues() throws IOException {
    app.put(put("app/a", "1"));
    app.put(put("inbox/a", "1"));
    assertThat(app.keys(prefix("app/"))).containsExactly("app/a");
    assertThat(app.keys(prefix("public/"))).isEmpty();
    assertRefused(DENIED, () -> app.put(put("public/a", "")));
    assertRefused(DENIED, () -> app.put(put("inbox/a", "").setPrevKv(true)));
    assertRefused(DENIED, () -> app.range(get("inbox/a")));
    assertRefused(DENIED, () -> app.range(prefix("app")));
    assertRefused(DENIED, () -> app.range(get("app/").setRangeEnd(KeyRange.ZERO)));
    assertRefused(DENIED, () -> app.delete(prefix("public/")));
    assertRefused(DENIED, () -> app.compact(1));
    Compare.Builder secret = Compare.newBuilder().setKey(bytes("secret"));
    assertRefused(DENIED, () -> app.kv.txn(TxnRequest.newBuilder().addCompare(secret).build()));
    TxnRequest untaken = TxnRequest.newBuilder().addFailure(rangeOp(get("secret"))).build();
    assertRefused(DENIED, () -> app.txn(RequestOp.newBuilder().setTxn(untaken).build()));
    Connection stranger = store.connect(3);
    assertRefused(DENIED, () -> stranger.range(get("app/a")));
    assertRefused(DENIED, () -> stranger.grant(10));
    ImportPart.Builder part = ImportPart.newBuilder().setId(1).setRevision(1).setFirst(true);
    assertThatThrownBy(() ->
            StoreClient.await(store.client(2).write(Command.newBuilder().setImportPart(part))))
        .hasMessage(DENIED.text());
  }

  @Test
  void aLeaseBelongsToThoseWhoMayWriteItsKeys() {
    long lease = admin.grant(60);
    assertRefused(DENIED, () -> app.keepAlive(lease));
    assertRefused(DENIED, () -> app.put(put("app/a", "").setLease(lease)));
    admin.put(put("app/a", "").setLease(lease));
    admin.put(put("inbox/a", "").setLease(lease));
    assertThat(app.keepAlive(lease).getTtl()).isEqualTo(60);
    admin.put(put("b", "").setLease(lease));
    assertRefused(DENIED, () -> app.revoke(lease));
    LeaseTimeToLiveRequest keys =
        LeaseTimeToLiveRequest.newBuilder().setId(lease).setKeys(true).build();
    assertRefused(DENIED, () -> app.leases.leaseTimeToLive(keys));
    app.revoke(app.grant(60));
  }

  @Test
  void aWatchNeedsTheRightForAsLongAsItRuns() {
    try (Watches watches = new Watches(app.channel)) {
      assertThat(watches.create(Watches.of(prefix("inbox/"))).getCancelReason())
          .isEqualTo(DENIED.text());
      long revoked = watches.create(Watches.of(prefix("public/"))).getWatchId();
      long kept = watches.create(Watches.of(prefix("app/"))).getWatchId();
      setPolicy(2, DirectStore.APPROVAL, rule(2, "app/").setRead(true));
      admin.txn(putOp(put("public/a", "")), putOp(put("app/a", "")));
      assertThat(watches.cancellation(revoked).getCancelReason()).isEqualTo(DENIED.text());
      assertThat(watches.atLeast(kept, 1)).hasSize(1);
      assertThat(watches.events(revoked)).isEmpty();
    }
  }

  @Test
  void aPolicyNeedsAnApprovalWhichWorksOnce() {
    assertThatThrownBy(() -> setPolicy(2, new byte[1])).hasMessage(DENIED.text());
    assertThatThrownBy(() -> setPolicy(1, DirectStore.APPROVAL))
        .hasMessage(EtcdError.SUPERSEDED.text());
  }
}
