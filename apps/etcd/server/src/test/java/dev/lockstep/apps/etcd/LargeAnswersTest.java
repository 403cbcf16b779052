package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.deleteOp;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static dev.lockstep.apps.etcd.Requests.putOp;
import static dev.lockstep.apps.etcd.Requests.rangeOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CommandOptions;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testsupport.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Answers that are larger than one reply of the store, and the memory that they take. */
@Timeout(120)
class LargeAnswersTest {
  private static final String MEGABYTE = "v".repeat(1 << 20);

  private final DirectStore store = new DirectStore("128MiB");

  @AfterEach
  void end() {
    store.close();
  }

  private Connection filled(int megabytes, int memoryMegabytes) throws IOException {
    Connection etcd = store.connect(1, Connection.withMemory(memoryMegabytes << 20));
    for (int i = 0; i < megabytes; i++) {
      etcd.put(put("k" + (char) ('a' + i), MEGABYTE));
    }
    return etcd;
  }

  /** Another client writes and compacts before each later page. */
  private void compactBetweenPages() {
    StoreClient other = store.client(2);
    store.beforeRead =
        command -> {
          if (command.getRange().getContinued()) {
            long revision =
                other.write(Command.newBuilder().setPut(put("other", ""))).join().getRevision();
            other
                .write(
                    Command.newBuilder()
                        .setCompact(
                            CompactionRequest.newBuilder().setRevision(revision).setPhysical(true)))
                .join();
          }
        };
  }

  @Test
  @Tag("integration")
  void eachOperationOfATransactionSeesItsOwnMomentWhateverIsCompacted() throws Exception {
    Connection etcd = filled(17, 100);
    compactBetweenPages();
    TxnRequest nested =
        TxnRequest.newBuilder()
            .addSuccess(rangeOp(prefix("k")))
            .addSuccess(putOp(put("kr", "new")))
            .build();
    TxnResponse done =
        etcd.txn(
            RequestOp.newBuilder().setTxn(nested).build(),
            putOp(put("kq", "changed").setPrevKv(true)),
            rangeOp(prefix("k")),
            deleteOp(get("k").setRangeEnd(bytes("kq"))),
            rangeOp(prefix("k")));
    assertThat(done.getResponses(0).getTxn().getResponses(0).getRange().getKvsCount())
        .isEqualTo(17);
    assertThat(done.getResponses(1).getPut().getPrevKv().getValue().size()).isEqualTo(1 << 20);
    assertThat(done.getResponses(2).getRange().getCount()).isEqualTo(18);
    assertThat(done.getResponses(2).getRange().getKvs(16).getValue()).isEqualTo(bytes("changed"));
    assertThat(done.getResponses(3).getDelete().getPrevKvsCount()).isEqualTo(16);
    assertThat(done.getResponses(4).getRange().getKvsCount()).isEqualTo(2);
    Await.until("the hold ends", () -> store.service.stateBytes() < 10_000);
  }

  @Test
  void readsThatACompactionOvertakesStillSucceed() throws IOException {
    Connection etcd = filled(17, 100);
    compactBetweenPages();
    assertThat(etcd.range(prefix("k")).getKvsCount()).isEqualTo(17);
    assertThat(etcd.txn(rangeOp(prefix("k"))).getResponses(0).getRange().getKvsCount())
        .isEqualTo(17);
    RangeRequest.Builder newestFirst =
        prefix("k")
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .setSortOrder(RangeRequest.SortOrder.DESCEND);
    assertThat(etcd.keys(newestFirst)).hasSize(17).startsWith("kq", "kp");
  }

  @Test
  void aHoldThatNobodyReleasesEndsByItself() throws IOException {
    Connection etcd = filled(17, 100);
    Command delete = Command.newBuilder().setDelete(deleteOp(prefix("k")).getDelete()).build();
    CommandOptions holds = CommandOptions.newBuilder().setDefers(true).setHolds(true).build();
    store.batch(
        TestContexts.CLIENT, delete.toByteString().concat(holds.toByteString()).toByteArray());
    etcd.compact(19);
    store.reload();
    store.pass(2);
    assertThat(store.service.stateBytes()).isGreaterThan(17 << 20);
    for (int i = 0; i < 150; i++) {
      store.pass(2);
    }
    assertThat(store.service.stateBytes()).isZero();
  }

  @Test
  void aWriteWhoseAnswerDoesNotFitSaysThatItTookEffect() throws IOException {
    Connection etcd = filled(17, 8);
    assertThatThrownBy(() -> etcd.txn(deleteOp(prefix("k")))).hasMessageContaining("took effect");
    assertThat(etcd.keys(prefix("k"))).isEmpty();
  }

  private static ClientCall<RangeRequest, RangeResponse> unreadList(Connection etcd) {
    ClientCall<RangeRequest, RangeResponse> call =
        etcd.channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(prefix("k").build());
    call.halfClose();
    return call;
  }

  @Test
  void listsWaitForMemoryWithinTheirDeadlineAndSmallCallsPass() throws Exception {
    Connection etcd = filled(12, 20);
    ClientCall<?, ?> unread = unreadList(etcd);
    assertThatThrownBy(
            () -> etcd.kv.withDeadlineAfter(300, TimeUnit.MILLISECONDS).range(prefix("k").build()))
        .hasMessageContaining("DEADLINE_EXCEEDED");
    List<? extends Future<RangeResponse>> lists =
        Stream.generate(() -> KVGrpc.newFutureStub(etcd.channel).range(prefix("k").build()))
            .limit(4)
            .toList();
    etcd.put(put("small", ""));
    assertThat(etcd.keys(get("small"))).hasSize(1);
    assertThat(lists).noneMatch(Future::isDone);
    unread.cancel("enough", null);
    for (Future<RangeResponse> list : lists) {
      assertThat(list.get().getKvsCount()).isEqualTo(12);
    }
  }

  @Test
  @Tag("slow")
  void readersThatStallAreDroppedWhenAnotherWaits() throws Exception {
    Connection etcd = filled(24, 30);
    unreadList(etcd);
    assertThat(etcd.range(prefix("k")).getKvsCount()).isEqualTo(24);
    try (Socket stalled = new Socket("127.0.0.1", etcd.port)) {
      String body = "{\"key\":\"aw==\",\"range_end\":\"bA==\"}";
      stalled
          .getOutputStream()
          .write(
              bytes(
                      "POST /v3/kv/range HTTP/1.1\r\nHost: h\r\nContent-Length: "
                          + body.length()
                          + "\r\n\r\n"
                          + body)
                  .toByteArray());
      assertThat(stalled.getInputStream().read()).isEqualTo('H');
      assertThat(etcd.range(prefix("k")).getKvsCount()).isEqualTo(24);
      assertThat(stalled.getInputStream().readAllBytes().length).isLessThan(24 << 20);
    }
  }
}
