package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseGrantResponse;
import dev.lockstep.apps.etcd.proto.LeaseGrpc;
import dev.lockstep.apps.etcd.proto.LeaseKeepAliveRequest;
import dev.lockstep.apps.etcd.proto.LeaseKeepAliveResponse;
import dev.lockstep.apps.etcd.proto.LeaseLeasesRequest;
import dev.lockstep.apps.etcd.proto.LeaseLeasesResponse;
import dev.lockstep.apps.etcd.proto.LeaseRevokeRequest;
import dev.lockstep.apps.etcd.proto.LeaseRevokeResponse;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveResponse;
import dev.lockstep.apps.etcd.proto.Reply;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The Lease service. */
@NullMarked
final class LeaseEndpoint extends LeaseGrpc.LeaseImplBase {
  /** Renewals of one stream that may be in flight. */
  private static final int WINDOW = 256;

  private final StoreClient store;
  private final Identity identity;

  LeaseEndpoint(StoreClient store, Identity identity) {
    this.store = store;
    this.identity = identity;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
    Calls.answer(call, grant(request));
  }

  CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request) {
    return store
        .write(Command.newBuilder().setGrant(request))
        .thenApply(reply ->
            LeaseGrantResponse.newBuilder()
                .setHeader(identity.header(reply))
                .setId(reply.getLease().getId())
                .setTtl(reply.getLease().getTtl())
                .build());
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> call) {
    Calls.answer(
        call,
        store
            .write(Command.newBuilder().setRevoke(request))
            .thenApply(reply ->
                LeaseRevokeResponse.newBuilder().setHeader(identity.header(reply)).build()));
  }

  /** Ordered, because the lease clock is as old as the last batch. */
  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
    Calls.answer(
        call,
        store
            .write(Command.newBuilder().setTimeToLive(request))
            .thenApply(
                reply -> reply.getLease().toBuilder().setHeader(identity.header(reply)).build()));
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> call) {
    Calls.answer(
        call,
        store
            .read(Command.newBuilder().setLeases(request))
            .thenApply(
                reply -> reply.getLeases().toBuilder().setHeader(identity.header(reply)).build()));
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> call) {
    return new Renewals(call);
  }

  /** Takes more requests only while the client reads the responses. */
  private final class Renewals implements StreamObserver<LeaseKeepAliveRequest> {
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> call;
    private int inFlight;
    private int unrequested = WINDOW;
    private boolean isHalfClosed;
    private boolean isOver;

    Renewals(StreamObserver<LeaseKeepAliveResponse> observer) {
      call = Calls.onEnd(observer, this::end);
      call.disableAutoRequest();
      call.setOnReadyHandler(this::requestMore);
    }

    private synchronized void end() {
      isOver = true;
    }

    private synchronized void requestMore() {
      if (unrequested > 0 && !isOver && call.isReady()) {
        int count = unrequested;
        unrequested = 0;
        call.request(count);
      }
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
      synchronized (this) {
        inFlight++;
      }
      store.write(Command.newBuilder().setKeepAlive(request)).whenComplete(this::answer);
    }

    private synchronized void answer(@Nullable Reply reply, @Nullable Throwable failure) {
      inFlight--;
      unrequested++;
      if (isOver) {
        return;
      } else if (reply == null) {
        isOver = true;
        call.onError(Calls.status(Objects.requireNonNull(failure)).asRuntimeException());
        return;
      }
      call.onNext(
          LeaseKeepAliveResponse.newBuilder()
              .setHeader(identity.header(reply))
              .setId(reply.getLease().getId())
              .setTtl(reply.getLease().getTtl())
              .build());
      requestMore();
      completeIfDone();
    }

    @Override
    public void onError(Throwable failure) {
      end();
    }

    @Override
    public synchronized void onCompleted() {
      isHalfClosed = true;
      completeIfDone();
    }

    private void completeIfDone() {
      if (isHalfClosed && inFlight == 0 && !isOver) {
        isOver = true;
        call.onCompleted();
      }
    }
  }
}
