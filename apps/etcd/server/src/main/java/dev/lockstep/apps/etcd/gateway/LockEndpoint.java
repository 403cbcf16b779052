package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.LockGrpc;
import dev.lockstep.apps.etcd.proto.LockRequest;
import dev.lockstep.apps.etcd.proto.LockResponse;
import dev.lockstep.apps.etcd.proto.UnlockRequest;
import dev.lockstep.apps.etcd.proto.UnlockResponse;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.NullMarked;

/** The Lock service. */
@NullMarked
final class LockEndpoint extends LockGrpc.LockImplBase {
  private final KvEndpoint kv;
  private final WaitQueue queue;
  private final WatchHub hub;

  LockEndpoint(KvEndpoint kv, WaitQueue queue, WatchHub hub) {
    this.kv = kv;
    this.queue = queue;
    this.hub = hub;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> call) {
    Waiter waiter = new Waiter(hub);
    Calls.answer(
        Calls.onEnd(call, waiter::cancel),
        queue
            .acquire(request.getName(), request.getLease(), ByteString.EMPTY, waiter)
            .thenApply(head ->
                LockResponse.newBuilder()
                    .setHeader(head.header())
                    .setKey(head.key().getKey())
                    .build()));
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> call) {
    Calls.answer(
        call,
        kv.delete(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build())
            .thenApply(done -> UnlockResponse.newBuilder().setHeader(done.getHeader()).build()));
  }
}
