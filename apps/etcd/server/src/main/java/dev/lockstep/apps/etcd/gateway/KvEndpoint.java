package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.CompactionResponse;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.DeleteRangeResponse;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.PutResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.RequestChecks;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The KV service. Locks and elections are built on its methods that return futures. */
@NullMarked
final class KvEndpoint extends KVGrpc.KVImplBase {
  private static final int MAX_RESTARTS = 3;

  private final StoreClient store;
  private final Identity identity;
  private final MemoryBudget memory;
  private final Heartbeat heartbeat;

  KvEndpoint(StoreClient store, Identity identity, MemoryBudget memory, Heartbeat heartbeat) {
    this.store = store;
    this.identity = identity;
    this.memory = memory;
    this.heartbeat = heartbeat;
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
    // The response stays in the network buffers until the client has read it.
    MemoryBudget.Reservation reserved = memory.reservation();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Calls.onEnd(call, () -> ended.complete(null));
    CompletableFuture<RangeResponse> response = assemble(request, reserved, 0);
    response.whenComplete((done, failure) -> ended.thenRun(reserved::release));
    Calls.answer(call, response);
  }

  CompletableFuture<RangeResponse> range(RangeRequest request) {
    MemoryBudget.Reservation reserved = memory.reservation();
    return assemble(request, reserved, 0).whenComplete((done, failure) -> reserved.release());
  }

  /** A read of the current revision starts again if a compaction overtakes it. */
  private CompletableFuture<RangeResponse> assemble(
      RangeRequest request, MemoryBudget.Reservation reserved, int restarts) {
    RangeResponse.Builder all = RangeResponse.newBuilder();
    Consumer<RangeResponse> append =
        page -> {
          reserved.add(
              page.getSerializedSize() + (long) page.getKvsCount() * MemoryBudget.RECORD_OVERHEAD);
          all.addAllKvs(page.getKvsList())
              .setCount(all.getCount() + page.getCount())
              .setMore(all.getMore() || page.getMore());
        };
    return PagedRange.read(store, request, append)
        .thenApply(revision -> all.setHeader(identity.header(revision)).build())
        .exceptionallyCompose(
            failure -> {
              reserved.release();
              boolean isOvertaken =
                  request.getRevision() <= 0 && Calls.error(failure) == EtcdError.COMPACTED;
              return isOvertaken && restarts < MAX_RESTARTS
                  ? assemble(request, reserved, restarts + 1)
                  : CompletableFuture.failedFuture(failure);
            });
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> call) {
    Calls.answer(
        call,
        store
            .write(Command.newBuilder().setPut(request))
            .thenApply(
                reply -> reply.getPut().toBuilder().setHeader(identity.header(reply)).build()));
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> call) {
    Calls.answer(call, delete(request));
  }

  CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
    return store
        .write(Command.newBuilder().setDelete(request))
        .thenApply(
            reply -> reply.getDelete().toBuilder().setHeader(identity.header(reply)).build());
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
    Calls.answer(call, txn(request));
  }

  CompletableFuture<TxnResponse> txn(TxnRequest request) {
    Command.Builder command = Command.newBuilder().setTxn(request);
    return (RequestChecks.isReadOnly(request) ? store.read(command) : store.write(command))
        .thenApply(reply -> reply.getTxn().toBuilder().setHeader(identity.header(reply)).build());
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> call) {
    Calls.answer(
        call,
        store
            .write(Command.newBuilder().setCompact(request))
            .thenCompose(reply -> sweep(request.getPhysical()).thenApply(done -> reply))
            .thenApply(
                reply ->
                    CompactionResponse.newBuilder().setHeader(identity.header(reply)).build()));
  }

  /** The store frees compacted versions only in batches, so somebody has to cause some. */
  private CompletableFuture<Void> sweep(boolean waits) {
    if (!waits) {
      heartbeat.hurry();
      return CompletableFuture.completedFuture(null);
    }
    return Calls.repeat(
        () ->
            store
                .write(Command.newBuilder().setTick(Tick.getDefaultInstance()))
                .thenApply(reply -> reply.getStatus().getSweeping()));
  }
}
