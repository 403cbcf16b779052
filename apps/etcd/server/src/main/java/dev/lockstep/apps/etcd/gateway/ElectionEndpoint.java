package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.CampaignRequest;
import dev.lockstep.apps.etcd.proto.CampaignResponse;
import dev.lockstep.apps.etcd.proto.ElectionGrpc;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LeaderRequest;
import dev.lockstep.apps.etcd.proto.LeaderResponse;
import dev.lockstep.apps.etcd.proto.ProclaimRequest;
import dev.lockstep.apps.etcd.proto.ProclaimResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.ResignRequest;
import dev.lockstep.apps.etcd.proto.ResignResponse;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The Election service. */
@NullMarked
final class ElectionEndpoint extends ElectionGrpc.ElectionImplBase {
  private static final String NO_LEADER_KEY = "\"leader\" field must be provided";

  private final KvEndpoint kv;
  private final WaitQueue queue;
  private final WatchHub hub;
  private final Identity identity;

  ElectionEndpoint(KvEndpoint kv, WaitQueue queue, WatchHub hub, Identity identity) {
    this.kv = kv;
    this.queue = queue;
    this.hub = hub;
    this.identity = identity;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
    Waiter waiter = new Waiter(hub);
    Calls.answer(
        Calls.onEnd(call, waiter::cancel),
        queue
            .acquire(request.getName(), request.getLease(), request.getValue(), waiter)
            .thenApply(head ->
                CampaignResponse.newBuilder()
                    .setHeader(head.header())
                    .setLeader(head.key())
                    .build()));
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
    if (request.getLeader().getRev() == 0) {
      call.onError(Calls.unknown(NO_LEADER_KEY));
      return;
    }
    Calls.answer(
        call,
        queue
            .replaceValue(request.getLeader(), request.getValue())
            .thenApply(done -> {
              if (!done.getSucceeded()) {
                throw Calls.unknown("election: not leader");
              }
              return ProclaimResponse.newBuilder().setHeader(done.getHeader()).build();
            }));
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
    if (!request.hasLeader()) {
      call.onError(Calls.unknown(NO_LEADER_KEY));
      return;
    }
    Calls.answer(
        call,
        queue
            .leave(request.getLeader())
            .thenApply(done -> ResignResponse.newBuilder().setHeader(done.getHeader()).build()));
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
    Calls.answer(
        call,
        kv.range(oldest(request))
            .thenApply(found -> {
              if (found.getKvsCount() == 0) {
                throw Calls.unknown("election: no leader");
              }
              return response(found.getHeader(), found.getKvs(0));
            }));
  }

  private static RangeRequest oldest(LeaderRequest request) {
    return WaitQueue.first(request.getName(), RangeRequest.SortOrder.ASCEND).build();
  }

  private static LeaderResponse response(ResponseHeader header, KeyValue leader) {
    return LeaderResponse.newBuilder().setHeader(header).setKv(leader).build();
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
    Observation observation = new Observation(oldest(request), call);
    Calls.repeat(observation::step)
        .whenComplete((never, failure) -> call.onError(Calls.status(failure).asException()));
  }

  /** Reports each leader, and each value that it proclaims. One step runs at a time. */
  private final class Observation {
    private final RangeRequest oldest;
    private final Waiter waiter = new Waiter(hub);
    private final ServerCallStreamObserver<LeaderResponse> call;
    private volatile CompletableFuture<Boolean> ready = new CompletableFuture<>();

    /** Empty while there is no leader. */
    private ByteString leader = ByteString.EMPTY;

    /** The revision up to which {@link #leader} is known, or 0 if it must be read. */
    private long known;

    private long reported;

    Observation(RangeRequest oldest, StreamObserver<LeaderResponse> observer) {
      this.oldest = oldest;
      call =
          Calls.onEnd(
              observer,
              () -> {
                waiter.cancel();
                ready.complete(true);
              });
      call.setOnReadyHandler(() -> ready.complete(true));
    }

    CompletableFuture<Boolean> step() {
      ready = new CompletableFuture<>();
      if (waiter.isCancelled()) {
        throw new CancellationException();
      } else if (!call.isReady()) {
        return ready;
      } else if (known == 0) {
        return kv.range(oldest).thenApply(this::found);
      }
      WatchCreateRequest.Builder watch =
          leader.isEmpty()
              ? WatchCreateRequest.newBuilder()
                  .setKey(oldest.getKey())
                  .setRangeEnd(oldest.getRangeEnd())
              : WatchCreateRequest.newBuilder().setKey(leader);
      return waiter.eventsAfter(known, watch).thenApply(this::changed);
    }

    private boolean found(RangeResponse found) {
      known = found.getHeader().getRevision();
      leader = ByteString.EMPTY;
      found.getKvsList().forEach(this::report);
      return true;
    }

    private boolean changed(List<Event> events) {
      known = 0;
      for (Event event : events) {
        if (event.getType() == Event.Type.DELETE) {
          known = 0;
          break;
        }
        known = event.getKv().getModRevision();
        if (leader.isEmpty() || leader.equals(event.getKv().getKey())) {
          report(event.getKv());
        }
      }
      return true;
    }

    private void report(KeyValue record) {
      leader = record.getKey();
      if (record.getModRevision() != reported) {
        reported = record.getModRevision();
        call.onNext(response(identity.header(known), record));
      }
    }
  }
}
