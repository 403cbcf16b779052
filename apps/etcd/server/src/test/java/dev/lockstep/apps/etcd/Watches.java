package dev.lockstep.apps.etcd;

import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.WatchCancelRequest;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.proto.WatchProgressRequest;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A watch stream that sorts what it reads by watcher. Not thread-safe. */
final class Watches implements AutoCloseable {
  private final Inbox<WatchResponse> inbox = new Inbox<>();
  private final StreamObserver<WatchRequest> requests;
  private final Map<Long, List<Event>> events = new HashMap<>();
  private final Map<Long, WatchResponse> cancellations = new HashMap<>();

  Watches(Channel channel) {
    requests = WatchGrpc.newStub(channel).watch(inbox);
  }

  static WatchCreateRequest.Builder of(RangeRequest.Builder range) {
    return WatchCreateRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd());
  }

  WatchResponse next() {
    WatchResponse response = inbox.take();
    events(response.getWatchId()).addAll(response.getEventsList());
    if (response.getCanceled()) {
      cancellations.put(response.getWatchId(), response);
    }
    return response;
  }

  private WatchResponse until(Predicate<WatchResponse> wanted) {
    return Stream.generate(this::next).filter(wanted).findFirst().orElseThrow();
  }

  WatchResponse create(WatchCreateRequest.Builder create) {
    requests.onNext(WatchRequest.newBuilder().setCreate(create).build());
    return until(WatchResponse::getCreated);
  }

  WatchResponse cancel(long id) {
    WatchCancelRequest.Builder cancel = WatchCancelRequest.newBuilder().setWatchId(id);
    requests.onNext(WatchRequest.newBuilder().setCancel(cancel).build());
    return cancellation(id);
  }

  WatchResponse cancellation(long id) {
    while (!cancellations.containsKey(id)) {
      next();
    }
    return cancellations.remove(id);
  }

  void requestProgress() {
    requests.onNext(
        WatchRequest.newBuilder().setProgress(WatchProgressRequest.getDefaultInstance()).build());
  }

  /** Reads up to a progress notification, and returns its revision. */
  long progress() {
    requestProgress();
    return until(each -> each.getWatchId() == -1).getHeader().getRevision();
  }

  List<Event> events(long id) {
    return events.computeIfAbsent(id, key -> new ArrayList<>());
  }

  List<Event> atLeast(long id, int count) {
    while (events(id).size() < count) {
      next();
    }
    return events(id);
  }

  @Override
  public void close() {
    requests.onError(Status.CANCELLED.asException());
  }
}
