package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.ClusterGrpc;
import dev.lockstep.apps.etcd.proto.Member;
import dev.lockstep.apps.etcd.proto.MemberListRequest;
import dev.lockstep.apps.etcd.proto.MemberListResponse;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Lists only this gateway, because clients that sync their endpoints dial every member. */
@NullMarked
final class ClusterEndpoint extends ClusterGrpc.ClusterImplBase {
  private final StoreClient store;
  private final Identity identity;
  private final Supplier<String> url;

  ClusterEndpoint(StoreClient store, Identity identity, Supplier<String> url) {
    this.store = store;
    this.identity = identity;
    this.url = url;
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> call) {
    call.onNext(
        MemberListResponse.newBuilder()
            .setHeader(identity.header(store.revision()))
            .addMembers(
                Member.newBuilder()
                    .setId(identity.memberId())
                    .setName("lockstep-gateway")
                    .addClientUrls(url.get()))
            .build());
    call.onCompleted();
  }
}
