package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.put;
import static dev.lockstep.apps.etcd.Requests.putOp;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CallKind;
import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.EventsPage;
import dev.lockstep.apps.etcd.proto.EventsQuery;
import dev.lockstep.apps.etcd.proto.ImportPart;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseKeepAliveRequest;
import dev.lockstep.apps.etcd.proto.LeaseLeasesRequest;
import dev.lockstep.apps.etcd.proto.LeaseRevokeRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.PolicyChange;
import dev.lockstep.apps.etcd.proto.PolicyQuery;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A store under the group's access policy. */
@Timeout(300)
class AccessPolicyTest {
  private final LocalCluster<EtcdService> cluster =
      LocalCluster.hosting(1, 0, EtcdService::new).managed().start();
  private final StoreClient admin = new StoreClient(cluster.client());

  @AfterEach
  void end() {
    cluster.close();
  }

  private static Command.Builder command(Command.KindCase kind) {
    Command.Builder command = Command.newBuilder();
    return switch (kind) {
      case RANGE -> command.setRange(RangeQuery.newBuilder().setRequest(get("a")));
      case PUT -> command.setPut(put("a", "1"));
      case DELETE -> command.setDelete(DeleteRangeRequest.newBuilder().setKey(bytes("a")));
      case TXN -> command.setTxn(TxnRequest.newBuilder().addFailure(putOp(put("a", "2"))));
      case COMPACT -> command.setCompact(CompactionRequest.newBuilder().setRevision(1));
      case GRANT -> command.setGrant(LeaseGrantRequest.newBuilder().setId(1).setTtl(600));
      case REVOKE -> command.setRevoke(LeaseRevokeRequest.newBuilder().setId(1));
      case KEEP_ALIVE -> command.setKeepAlive(LeaseKeepAliveRequest.newBuilder().setId(1));
      case TIME_TO_LIVE -> command.setTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(1));
      case LEASES -> command.setLeases(LeaseLeasesRequest.getDefaultInstance());
      case CHECK_WATCH -> command.setCheckWatch(span("a"));
      case EVENTS ->
          command.setEvents(
              EventsQuery.newBuilder()
                  .addSpans(span("a"))
                  .addSpans(span("shop/a"))
                  .setFromRevision(1)
                  .setToRevision(1));
      case TICK -> command.setTick(Tick.newBuilder().setSubscribe(true));
      case GET_POLICY -> command.setGetPolicy(PolicyQuery.getDefaultInstance());
      case SET_POLICY -> command.setSetPolicy(PolicyChange.getDefaultInstance());
      case IMPORT_PART -> command.setImportPart(ImportPart.getDefaultInstance());
      case KIND_NOT_SET -> command;
    };
  }

  private static KeySpan span(String key) {
    return KeySpan.newBuilder().setKey(bytes(key)).build();
  }

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    StoreClient.await(admin.tick()); // the first batch changes the status
    AccessTable<Command.KindCase> table =
        new AccessTable<>(
            cluster,
            () -> {
              Reply now = StoreClient.await(admin.status());
              return List.of(
                  now.getRevision(), now.getStatus().toBuilder().clearNextExpiryMicros().build());
            });
    for (Command.KindCase kind : Command.KindCase.values()) {
      String[] roles =
          switch (kind) {
            case COMPACT, IMPORT_PART -> new String[0];
            case PUT, DELETE, TXN, GRANT, REVOKE, KEEP_ALIVE -> new String[] {"writer"};
            case RANGE, TIME_TO_LIVE, LEASES, CHECK_WATCH -> new String[] {"writer", "reader"};
            case EVENTS, TICK, GET_POLICY, SET_POLICY, KIND_NOT_SET ->
                new String[] {"writer", "reader", "monitor"};
          };
      table.check(kind, CallKind.ORDERED, command(kind).build().toByteArray(), roles);
      table.check(kind, CallKind.UNORDERED, command(kind).build().toByteArray(), roles);
    }
    StoreClient monitor = new StoreClient(cluster.enrol("probe", Access.MONITOR));
    assertThat(StoreClient.await(monitor.read(command(Command.KindCase.EVENTS))).getEvents())
        .isEqualTo(EventsPage.newBuilder().addDeniedSpans(0).addDeniedSpans(1).build());
  }

  @Test
  void aClientWithAPrefixLearnsNothingOfOtherKeys() throws Exception {
    AccessRule rule =
        new AccessRule(
            AccessRule.role("shop"), List.of("read", "write"), AccessRule.unescaped("shop/"));
    Access access = cluster.config().access().and(List.of(rule));
    cluster.manager().change(now -> now.withAccess(access), 100);
    ServiceProxy proxy = cluster.enrol("shop", "shop");
    StoreClient shop = new StoreClient(proxy);
    Future<byte[]> toShop = subscribe(proxy);
    Future<byte[]> toAdmin = subscribe(cluster.client());

    StoreClient.await(admin.write(command(Command.KindCase.GRANT)));
    StoreClient.await(admin.write(Command.newBuilder().setPut(put("secret", "1").setLease(1))));
    assertThat(toShop.get()).hasSize(Long.BYTES);
    assertThat(new String(toAdmin.get(), UTF_8)).contains("secret");
    StoreClient.await(shop.write(Command.newBuilder().setPut(put("shop/a", "1"))));
    assertThatThrownBy(() -> StoreClient.await(shop.write(command(Command.KindCase.PUT))))
        .hasMessage(EtcdError.PERMISSION_DENIED.text())
        .cause()
        .hasMessageContaining("lockstep grant");
    for (Command.Builder onLease :
        List.of(
            command(Command.KindCase.REVOKE),
            command(Command.KindCase.KEEP_ALIVE),
            Command.newBuilder().setPut(put("shop/b", "").setLease(1)),
            Command.newBuilder()
                .setTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(1).setKeys(true)))) {
      assertThatThrownBy(() -> StoreClient.await(shop.write(onLease)))
          .hasMessage(EtcdError.PERMISSION_DENIED.text());
    }
    assertThat(
            StoreClient.await(shop.read(command(Command.KindCase.EVENTS)))
                .getEvents()
                .getDeniedSpansList())
        .containsExactly(0);
  }

  @Test
  void aWatchEndsWhenItsClientLosesItsLastRight() throws Exception {
    ServiceProxy proxy = cluster.enrol("shop");
    String subject =
        AccessRule.client(
            proxy.id().getMostSignificantBits(), proxy.id().getLeastSignificantBits());
    Access closed = cluster.config().access();
    Access open = closed.and(List.of(AccessRule.of(subject, "read")));
    cluster.manager().change(now -> now.withAccess(open), 100);
    try (Gateway gateway = Connection.gateway(proxy, 1, Connection.anyPort());
        Connection connection = new Connection(gateway.port());
        Watches watches = new Watches(connection.channel)) {
      long watch = watches.create(Watches.of(get("a"))).getWatchId();
      StoreClient.await(admin.write(command(Command.KindCase.PUT)));
      assertThat(watches.atLeast(watch, 1)).hasSize(1);
      cluster.manager().change(now -> now.withAccess(closed), 100);
      assertThat(watches.cancellation(watch).getCancelReason())
          .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    }
  }

  private static Future<byte[]> subscribe(ServiceProxy proxy) {
    CompletableFuture<byte[]> first = new CompletableFuture<>();
    proxy.onPush((instance, position, index, message) -> first.complete(message));
    StoreClient.await(new StoreClient(proxy).write(command(Command.KindCase.TICK)));
    return first;
  }
}
