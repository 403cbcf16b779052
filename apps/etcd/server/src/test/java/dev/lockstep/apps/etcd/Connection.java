package dev.lockstep.apps.etcd;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.DeleteRangeResponse;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseGrpc;
import dev.lockstep.apps.etcd.proto.LeaseKeepAliveRequest;
import dev.lockstep.apps.etcd.proto.LeaseKeepAliveResponse;
import dev.lockstep.apps.etcd.proto.LeaseRevokeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import dev.lockstep.http.ClientLogin;
import dev.lockstep.http.UnixUsers;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** One connection to a gateway or to etcd. */
final class Connection implements AutoCloseable {
  static final String LOGIN = "client";

  final int port;
  final ManagedChannel channel;
  final KVGrpc.KVBlockingStub kv;
  final LeaseGrpc.LeaseBlockingStub leases;

  Connection(int port) {
    this.port = port;
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    kv = KVGrpc.newBlockingStub(channel);
    leases = LeaseGrpc.newBlockingStub(channel);
  }

  /** Starts a gateway whose one client, {@link #LOGIN}, serves this process without a password. */
  static Gateway gateway(Invoker invoker, long memberId, Gateway.Options options)
      throws IOException {
    Path self = Path.of("/proc/self");
    ClientLogin login = new ClientLogin(LOGIN, self, "0123456789abcdef");
    return Gateway.start(
        List.of(new Gateway.Client(login, UnixUsers.owning(self), invoker)), 1, memberId, options);
  }

  static Gateway.Options anyPort() {
    return new Gateway.Options(new InetSocketAddress("127.0.0.1", 0), null, null);
  }

  static Gateway.Options withMemory(long bytes) {
    return new Gateway.Options(anyPort().address(), null, null, bytes);
  }

  /** Returns the revision. */
  long put(PutRequest.Builder put) {
    return kv.put(put.build()).getHeader().getRevision();
  }

  RangeResponse range(RangeRequest.Builder range) {
    return kv.range(range.build());
  }

  List<String> keys(RangeRequest.Builder range) {
    return range(range).getKvsList().stream().map(each -> each.getKey().toStringUtf8()).toList();
  }

  DeleteRangeResponse delete(RangeRequest.Builder range) {
    return kv.deleteRange(
        DeleteRangeRequest.newBuilder()
            .setKey(range.getKey())
            .setRangeEnd(range.getRangeEnd())
            .build());
  }

  TxnResponse txn(RequestOp... ops) {
    return kv.txn(TxnRequest.newBuilder().addAllSuccess(List.of(ops)).build());
  }

  /** Writes the keys PREFIX000000, PREFIX000001 and so on. */
  void fill(String prefix, int count, String value) {
    for (int from = 0; from < count; from += 128) {
      txn(
          IntStream.range(from, Math.min(count, from + 128))
              .mapToObj(i -> Requests.put(prefix + ("" + (1_000_000 + i)).substring(1), value))
              .map(Requests::putOp)
              .toArray(RequestOp[]::new));
    }
  }

  void compact(long revision) {
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  long grant(long ttl) {
    return leases.leaseGrant(LeaseGrantRequest.newBuilder().setTtl(ttl).build()).getId();
  }

  void revoke(long lease) {
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setId(lease).build());
  }

  LeaseKeepAliveResponse keepAlive(long lease) {
    Inbox<LeaseKeepAliveResponse> inbox = new Inbox<>();
    StreamObserver<LeaseKeepAliveRequest> stream = LeaseGrpc.newStub(channel).leaseKeepAlive(inbox);
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setId(lease).build());
    LeaseKeepAliveResponse response = inbox.take();
    stream.onCompleted();
    return response;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
