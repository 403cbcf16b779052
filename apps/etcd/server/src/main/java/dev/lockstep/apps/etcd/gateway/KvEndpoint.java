package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CommandOptions;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.CompactionResponse;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.DeleteRangeResponse;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.PutResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdRule;
import dev.lockstep.apps.etcd.store.RequestChecks;
import dev.lockstep.grpc.CallResets;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The KV service. Locks and elections are built on its methods that return futures. */
@NullMarked
final class KvEndpoint extends KVGrpc.KVImplBase {
  private static final int MAX_RESTARTS = 3;
  private static final CommandOptions DEFERS = CommandOptions.newBuilder().setDefers(true).build();
  private static final CommandOptions HOLDS = DEFERS.toBuilder().setHolds(true).build();
  private static final String ANSWER_LOST = "etcdserver: the write took effect, but its answer ";

  private final StoreClient store;
  private final Identity identity;
  private final AnswerMemory memory;
  private final Heartbeat heartbeat;

  KvEndpoint(StoreClient store, Identity identity, AnswerMemory memory, Heartbeat heartbeat) {
    this.store = store;
    this.identity = identity;
    this.memory = memory;
    this.heartbeat = heartbeat;
  }

  /** An answer keeps its memory until the client has read it from the network buffers. */
  private <T> void answer(
      StreamObserver<T> call, Function<AnswerMemory.Share, CompletableFuture<T>> work) {
    AnswerMemory.Share share = memory.open(store.identity(), CallResets.current());
    Calls.answer(Calls.onEnd(call, share::close), work.apply(share));
  }

  private <T> CompletableFuture<T> forGateway(
      Function<AnswerMemory.Share, CompletableFuture<T>> work) {
    AnswerMemory.Share share = memory.open(store.identity(), () -> {});
    return work.apply(share).whenComplete((done, failure) -> share.close());
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
    answer(call, share -> range(request, share, 0));
  }

  CompletableFuture<RangeResponse> range(RangeRequest request) {
    return forGateway(share -> range(request, share, 0));
  }

  /** A read of the current revision starts again if a compaction overtakes it. */
  private CompletableFuture<RangeResponse> range(
      RangeRequest request, AnswerMemory.Share share, int restarts) {
    return share
        .assemble(() -> RangeAnswer.read(store, request, null, share))
        .thenApply(
            found -> found.setHeader(identity.header(found.getHeader().getRevision())).build())
        .exceptionallyCompose(failure -> {
          if (request.getRevision() > 0 || Calls.error(failure) != EtcdError.COMPACTED) {
            return CompletableFuture.failedFuture(failure);
          }
          return EtcdRule.hasRetention(store.lastStatus()) || restarts == MAX_RESTARTS
              ? heldRange(request, share)
              : range(request, share, restarts + 1);
        });
  }

  private CompletableFuture<RangeResponse> heldRange(
      RangeRequest request, AnswerMemory.Share share) {
    return ordered(only(RequestOp.newBuilder().setRange(request)), share)
        .thenApply(
            txn -> txn.getResponses(0).getRange().toBuilder().setHeader(txn.getHeader()).build());
  }

  private static TxnRequest only(RequestOp.Builder op) {
    return TxnRequest.newBuilder().addSuccess(op).build();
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
    answer(call, share -> delete(request, share));
  }

  CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
    return forGateway(share -> delete(request, share));
  }

  private CompletableFuture<DeleteRangeResponse> delete(
      DeleteRangeRequest request, AnswerMemory.Share share) {
    return ordered(only(RequestOp.newBuilder().setDelete(request)), share)
        .thenApply(
            txn -> txn.getResponses(0).getDelete().toBuilder().setHeader(txn.getHeader()).build());
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
    answer(call, share -> txn(request, share));
  }

  CompletableFuture<TxnResponse> txn(TxnRequest request) {
    return forGateway(share -> txn(request, share));
  }

  private CompletableFuture<TxnResponse> txn(TxnRequest request, AnswerMemory.Share share) {
    if (!RequestChecks.isReadOnly(request)) {
      return ordered(request, share);
    }
    return store
        .read(Command.newBuilder().setTxn(request), DEFERS)
        .exceptionallyCompose(failure -> explain(request, failure))
        .thenCompose(reply ->
            complete(request, reply, share)
                .exceptionallyCompose(failure ->
                    Calls.error(failure) == EtcdError.COMPACTED
                        ? ordered(request, share)
                        : CompletableFuture.failedFuture(failure)));
  }

  /** The store keeps the versions for the deferred reads, whatever is compacted meanwhile. */
  private CompletableFuture<TxnResponse> ordered(TxnRequest request, AnswerMemory.Share share) {
    return store
        .write(Command.newBuilder().setTxn(request), HOLDS)
        .exceptionallyCompose(failure -> explain(request, failure))
        .thenCompose(reply ->
            complete(request, reply, share)
                .whenComplete((done, failure) -> release(reply.getHold()))
                .exceptionallyCompose(failure ->
                    CompletableFuture.failedFuture(
                        RequestChecks.isReadOnly(request) ? failure : answerLost(failure))));
  }

  /** etcd's text blames the request, also where the data is too large for the first rules. */
  private CompletableFuture<Reply> explain(TxnRequest request, Throwable failure) {
    boolean isData =
        Calls.error(failure) == EtcdError.TOO_LARGE
            && !EtcdRule.hasRetention(store.lastStatus())
            && request.getSerializedSize() < RequestChecks.MAX_REQUEST_BYTES / 2;
    String text =
        EtcdError.TOO_LARGE.text()
            + ": it concerns over 100,000 keys or 16 MiB, which needs 'lockstep upgrade DIR'";
    return CompletableFuture.failedFuture(
        isData ? Status.INVALID_ARGUMENT.withDescription(text).asRuntimeException() : failure);
  }

  /** An error of etcd would tell the client that nothing has changed. */
  private static Throwable answerLost(Throwable failure) {
    return Calls.error(failure) == EtcdError.TOO_LARGE
        ? Calls.unknown(ANSWER_LOST + "is larger than the gateway's memory")
        : Calls.unknown(ANSWER_LOST + "could not be read");
  }

  private void release(long hold) {
    if (hold != 0) {
      store.write(
          Command.newBuilder().setTick(Tick.getDefaultInstance()),
          CommandOptions.newBuilder().setReleases(hold).build());
    }
  }

  private CompletableFuture<TxnResponse> complete(
      TxnRequest request, Reply reply, AnswerMemory.Share share) {
    TxnResponse partial = reply.getTxn().toBuilder().setHeader(identity.header(reply)).build();
    return share.assemble(() -> {
      share.charge(reply.getSerializedSize());
      return reply.getDeferredCount() == 0
          ? CompletableFuture.completedFuture(partial)
          : DeferredReads.complete(store, request, partial, reply.getDeferredList(), share);
    });
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> call) {
    Calls.answer(
        call,
        store
            .write(Command.newBuilder().setCompact(request))
            .thenCompose(reply -> sweep(request.getPhysical()).thenApply(done -> reply))
            .thenApply(reply ->
                CompactionResponse.newBuilder().setHeader(identity.header(reply)).build()));
  }

  /** The store frees compacted versions only in batches, so somebody has to cause some. */
  private CompletableFuture<Void> sweep(boolean waits) {
    if (!waits) {
      heartbeat.hurry();
      return CompletableFuture.completedFuture(null);
    }
    return Calls.repeat(() ->
        store
            .write(Command.newBuilder().setTick(Tick.getDefaultInstance()))
            .thenApply(reply -> reply.getStatus().getSweeping()));
  }
}
