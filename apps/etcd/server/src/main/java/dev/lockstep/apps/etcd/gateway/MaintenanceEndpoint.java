package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.AlarmMember;
import dev.lockstep.apps.etcd.proto.AlarmRequest;
import dev.lockstep.apps.etcd.proto.AlarmResponse;
import dev.lockstep.apps.etcd.proto.DefragmentRequest;
import dev.lockstep.apps.etcd.proto.DefragmentResponse;
import dev.lockstep.apps.etcd.proto.HashKVRequest;
import dev.lockstep.apps.etcd.proto.HashKVResponse;
import dev.lockstep.apps.etcd.proto.HashRequest;
import dev.lockstep.apps.etcd.proto.HashResponse;
import dev.lockstep.apps.etcd.proto.MaintenanceGrpc;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.SnapshotRequest;
import dev.lockstep.apps.etcd.proto.SnapshotResponse;
import dev.lockstep.apps.etcd.proto.StatusRequest;
import dev.lockstep.apps.etcd.proto.StatusResponse;
import dev.lockstep.apps.etcd.store.KeyRange;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** The calls of the Maintenance service that clients and health checks need. */
@NullMarked
final class MaintenanceEndpoint extends MaintenanceGrpc.MaintenanceImplBase {
  /** Kubernetes serves consistent reads from its cache only if the version is recent. */
  static final String VERSION = "3.6.0";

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
            .thenApply(reply ->
                StatusResponse.newBuilder()
                    .setHeader(identity.header(reply))
                    .setVersion(VERSION)
                    .setDbSize(reply.getStatus().getUsedBytes())
                    .setDbSizeInUse(reply.getStatus().getUsedBytes())
                    .setDbSizeQuota(reply.getStatus().getQuotaBytes())
                    .addAllErrors(alarms(reply).stream().map(MaintenanceEndpoint::text).toList())
                    .setLeader(identity.memberId())
                    .setRaftIndex(reply.getRevision())
                    .setRaftAppliedIndex(reply.getRevision())
                    .setRaftTerm(Identity.TERM)
                    .build()));
  }

  private List<AlarmMember> alarms(Reply reply) {
    AlarmMember.Builder alarm =
        AlarmMember.newBuilder()
            .setMemberId(identity.memberId())
            .setAlarm(AlarmMember.Type.NOSPACE);
    return store.isFull(reply.getStatus()) ? List.of(alarm.build()) : List.of();
  }

  private static String text(AlarmMember alarm) {
    return "memberID:"
        + Long.toUnsignedString(alarm.getMemberId())
        + " alarm:"
        + alarm.getAlarm()
        + " ";
  }

  /** The alarm ends by itself when there is room again, so there is never one to disarm. */
  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> call) {
    if (request.getAction() == AlarmRequest.Action.ACTIVATE) {
      call.onError(
          Status.UNIMPLEMENTED.withDescription("alarms cannot be raised").asRuntimeException());
      return;
    }
    boolean lists =
        request.getAction() == AlarmRequest.Action.GET
            && request.getAlarm() != AlarmMember.Type.CORRUPT;
    Calls.answer(
        call,
        store
            .status()
            .thenApply(reply ->
                AlarmResponse.newBuilder()
                    .setHeader(identity.header(reply))
                    .addAllAlarms(lists ? alarms(reply) : List.of())
                    .build()));
  }

  /** A gateway has no data, and a file that looked like etcd's snapshot could not be restored. */
  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> call) {
    call.onError(
        Status.UNIMPLEMENTED
            .withDescription(
                "this store has no etcd snapshots; run 'lockstep backup' on a replica's folder")
            .asRuntimeException());
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> call) {
    Calls.answer(
        call,
        store
            .status()
            .thenCompose(status -> checksum(0, status))
            .thenApply(sum ->
                HashResponse.newBuilder()
                    .setHeader(sum.getHeader())
                    .setHash(sum.getHash())
                    .build()));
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
    Calls.answer(
        call, store.status().thenCompose(status -> checksum(request.getRevision(), status)));
  }

  private CompletableFuture<HashKVResponse> checksum(long wanted, Reply status) {
    long revision = wanted > 0 ? wanted : status.getRevision();
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(KeyRange.ZERO)
            .setRangeEnd(KeyRange.ZERO)
            .setRevision(revision)
            .build();
    CRC32C hash = new CRC32C();
    return PagedRange.read(
            store,
            all,
            null,
            page -> {
              page.getKvsList().forEach(kv -> hash.update(kv.toByteArray()));
              return CompletableFuture.completedFuture(true);
            })
        .thenApply(current ->
            HashKVResponse.newBuilder()
                .setHeader(identity.header(current))
                .setHash((int) hash.getValue())
                .setHashRevision(revision)
                .setCompactRevision(status.getStatus().getCompactRevision())
                .build());
  }
}
