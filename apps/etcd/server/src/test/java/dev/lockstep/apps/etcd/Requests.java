package dev.lockstep.apps.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.KeyRange;
import io.grpc.StatusRuntimeException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Short forms of requests and assertions. */
final class Requests {
  private Requests() {}

  static ByteString bytes(String text) {
    return ByteString.copyFrom(text, ISO_8859_1);
  }

  static PutRequest.Builder put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  static RangeRequest.Builder get(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  static RangeRequest.Builder prefix(String prefix) {
    return get(prefix).setRangeEnd(KeyRange.prefixEnd(bytes(prefix)));
  }

  static RequestOp putOp(PutRequest.Builder put) {
    return RequestOp.newBuilder().setPut(put).build();
  }

  static RequestOp rangeOp(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRange(range).build();
  }

  /** The deletion returns the previous records. */
  static RequestOp deleteOp(RangeRequest.Builder range) {
    return RequestOp.newBuilder()
        .setDelete(
            DeleteRangeRequest.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .setPrevKv(true))
        .build();
  }

  static void assertRefused(EtcdError error, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessage(error.status().getCode() + ": " + error.text());
  }
}
