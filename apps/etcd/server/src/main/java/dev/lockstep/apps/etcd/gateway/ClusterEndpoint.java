package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.ClusterGrpc;
import dev.lockstep.apps.etcd.proto.Member;
import dev.lockstep.apps.etcd.proto.MemberListRequest;
import dev.lockstep.apps.etcd.proto.MemberListResponse;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Lists the advertised gateways, because clients that sync their endpoints dial every member. */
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
    MemberListResponse.Builder list =
        MemberListResponse.newBuilder().setHeader(identity.header(store.revision()));
    // A member for each, because a client may take only one URL of a member.
    for (String each : url.get().split(",", -1)) {
      int position = list.getMembersCount();
      list.addMembers(
          Member.newBuilder()
              .setId(identity.memberId() + position)
              .setName("lockstep-gateway" + (position == 0 ? "" : "-" + (position + 1)))
              .addClientUrls(each));
    }
    call.onNext(list.build());
    call.onCompleted();
  }
}
