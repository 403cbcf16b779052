package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.AlarmRequest;
import dev.lockstep.apps.etcd.proto.AlarmResponse;
import dev.lockstep.apps.etcd.proto.DefragmentRequest;
import dev.lockstep.apps.etcd.proto.DefragmentResponse;
import dev.lockstep.apps.etcd.proto.HashKVRequest;
import dev.lockstep.apps.etcd.proto.HashKVResponse;
import dev.lockstep.apps.etcd.proto.MaintenanceGrpc;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.StatusRequest;
import dev.lockstep.apps.etcd.proto.StatusResponse;
import dev.lockstep.apps.etcd.store.KeyRange;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** The calls of the Maintenance service that clients and health checks need. */
@NullMarked
final class MaintenanceEndpoint extends MaintenanceGrpc.MaintenanceImplBase {
  /** Kubernetes serves consistent reads from its cache only if the version is recent. */
  private static final String VERSION = "3.6.0";

  private final StoreClient store;
  private final Identity identity;

  MaintenanceEndpoint(StoreClient store, Identity identity) {
    this.store = store;
    this.identity = identity;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
    Calls.answer(
        call,
        store
            .status()
            .thenApply(
                reply ->
                    StatusResponse.newBuilder()
                        .setHeader(identity.header(reply))
                        .setVersion(VERSION)
                        .setDbSize(reply.getStatus().getUsedBytes())
                        .setDbSizeInUse(reply.getStatus().getUsedBytes())
                        .setDbSizeQuota(reply.getStatus().getQuotaBytes())
                        .setLeader(identity.memberId())
                        .setRaftIndex(reply.getRevision())
                        .setRaftAppliedIndex(reply.getRevision())
                        .setRaftTerm(Identity.TERM)
                        .build()));
  }

  /** There are no alarms: writes work again as soon as the store is below its quota. */
  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> call) {
    if (request.getAction() == AlarmRequest.Action.ACTIVATE) {
      call.onError(
          Status.UNIMPLEMENTED.withDescription("alarms cannot be raised").asRuntimeException());
      return;
    }
    Calls.answer(
        call, header().thenApply(header -> AlarmResponse.newBuilder().setHeader(header).build()));
  }

  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> call) {
    Calls.answer(
        call,
        header().thenApply(header -> DefragmentResponse.newBuilder().setHeader(header).build()));
  }

  private CompletableFuture<ResponseHeader> header() {
    return store.status().thenApply(identity::header);
  }

  /** A checksum of the records at a revision. It differs from the one that etcd would give. */
  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> call) {
    Calls.answer(call, store.status().thenCompose(status -> hash(request.getRevision(), status)));
  }

  private CompletableFuture<HashKVResponse> hash(long wanted, Reply status) {
    long revision = wanted > 0 ? wanted : status.getRevision();
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(KeyRange.ZERO)
            .setRangeEnd(KeyRange.ZERO)
            .setRevision(revision)
            .build();
    CRC32C hash = new CRC32C();
    return PagedRange.read(
            store, all, page -> page.getKvsList().forEach(kv -> hash.update(kv.toByteArray())))
        .thenApply(
            current ->
                HashKVResponse.newBuilder()
                    .setHeader(identity.header(current))
                    .setHash((int) hash.getValue())
                    .setHashRevision(revision)
                    .setCompactRevision(status.getStatus().getCompactRevision())
                    .build());
  }
}
