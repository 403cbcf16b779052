package dev.lockstep.cli.etcd;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The etcd API, in the growth benchmark. */
@NullMarked
public final class EtcdScenario implements Scenario {
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final int PAGE = 100;

  private interface Use {
    void of(KVGrpc.KVFutureStub kv) throws Exception;
  }

  /** Made by the service loader. */
  public EtcdScenario() {}

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public int size() {
    return 10_000;
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key-" + (100_000_000 + number));
  }

  private static CompletableFuture<?> put(KVGrpc.KVFutureStub kv, int number) {
    return future(kv.put(PutRequest.newBuilder().setKey(key(number)).setValue(VALUE).build()));
  }

  private static CompletableFuture<?> range(KVGrpc.KVFutureStub kv, int from, int count) {
    return future(
        kv.range(
            RangeRequest.newBuilder().setKey(key(from)).setRangeEnd(key(from + count)).build()));
  }

  private static CompletableFuture<?> future(ListenableFuture<?> call) {
    return CompletableFuture.supplyAsync(
        () -> Futures.getUnchecked(call), done -> call.addListener(done, Runnable::run));
  }

  private static void connect(Rig rig, Use use) throws Exception {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", rig.gateway("etcd gateway g"), InsecureChannelCredentials.create())
            .build();
    try {
      use.of(KVGrpc.newFutureStub(channel));
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("etcd init g --replicas=1 --heap=2GiB");
    rig.lockstep("up g");
  }

  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    connect(
        rig,
        kv -> {
          rig.all(from, to, i -> put(kv, i));
          rig.all(
              to,
              from,
              i -> future(kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key(i)).build())));
        });
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    connect(
        rig,
        kv -> {
          rig.calls("put", Rig.Via.GRPC, i -> put(kv, Rig.spread(i, size)));
          rig.calls("get", Rig.Via.GRPC, i -> range(kv, Rig.spread(i, size), 1));
          rig.calls("range of 100", Rig.Via.GRPC, i -> range(kv, Rig.spread(i, size), PAGE));
        });
  }
}
