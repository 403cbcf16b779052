package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.testkit.TestContexts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletions of more keys than the store holds as objects at once. */
class LargeDeletionTest {
  private static final int KEYS = 900;

  private static Reply call(DirectStore store, Command.Builder command) throws IOException {
    byte[] bytes = store.batch(TestContexts.CLIENT, command.build().toByteArray())[0];
    Reply reply = Reply.parseFrom(bytes);
    assertThat(reply.getError()).isZero();
    assertThat(bytes).as("encoded as by earlier releases").isEqualTo(reply.toByteArray());
    return reply;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsAreReturnedAndLeaveTheirLeases(boolean onDisk) throws IOException {
    try (DirectStore store = onDisk ? DirectStore.onDisk("8MiB") : new DirectStore("8MiB")) {
      for (int lease = 1; lease <= 2; lease++) {
        call(store, Command.newBuilder().setGrant(LeaseGrantRequest.newBuilder().setId(lease)));
      }
      for (int i = 0; i < 2 * KEYS; i++) {
        call(
            store,
            Command.newBuilder()
                .setPut(Requests.put((i < KEYS ? "a" : "b") + i, "v").setLease(i % 3)));
      }
      call(store, Command.newBuilder().setPut(Requests.put("moved", "").setLease(1)));

      Reply alone =
          call(
              store,
              Command.newBuilder().setDelete(Requests.deleteOp(Requests.prefix("a")).getDelete()));
      assertThat(alone.getDelete().getPrevKvsCount()).isEqualTo(KEYS);
      TxnRequest.Builder txn =
          TxnRequest.newBuilder()
              .addSuccess(Requests.deleteOp(Requests.prefix("b")))
              .addSuccess(Requests.deleteOp(Requests.prefix("none")))
              .addSuccess(Requests.putOp(Requests.put("moved", "").setLease(2)))
              .addSuccess(Requests.putOp(Requests.put("a1", "").setLease(1)));
      assertThat(
              call(store, Command.newBuilder().setTxn(txn))
                  .getTxn()
                  .getResponses(0)
                  .getDelete()
                  .getPrevKvsCount())
          .isEqualTo(KEYS);
      assertThat(keysOf(store, 1)).containsExactly(Requests.bytes("a1"));
      assertThat(keysOf(store, 2)).containsExactly(Requests.bytes("moved"));
    }
  }

  private static List<ByteString> keysOf(DirectStore store, long lease) throws IOException {
    return call(
            store,
            Command.newBuilder()
                .setTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(lease).setKeys(true)))
        .getLease()
        .getKeysList();
  }
}
