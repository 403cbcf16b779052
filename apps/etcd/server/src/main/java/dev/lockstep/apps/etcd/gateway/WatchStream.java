package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdException;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.apps.etcd.store.RequestChecks;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * One stream of the Watch service. It takes a request only after it has answered the last one, and
 * while the client reads. Its state is confined to the hub's loop.
 */
@NullMarked
final class WatchStream implements StreamObserver<WatchRequest>, Watcher.Sink {
  private static final long NO_WATCH = -1;
  private static final long PROGRESS_SECONDS = 5;
  private static final long RETRY_MILLIS = 200;
  private static final int FRAGMENT_BYTES = RequestChecks.MAX_REQUEST_BYTES;

  /** A stream with this much unsent data is not ready. One page may come on top. */
  private static final int UNSENT_BYTES = 256 << 10;

  private final StoreClient store;
  private final Identity identity;
  private final WatchHub hub;
  private final ScheduledExecutorService loop;
  private final ServerCallStreamObserver<WatchResponse> call;
  private final ScheduledFuture<?> progressTimer;
  private final Map<Long, Watcher> watchers = new HashMap<>();
  private long nextId;
  private boolean wantsRequest = true;
  private boolean isOver;

  /** The revision of the newest event sent. No progress notification may be older. */
  private long newestSent;

  /** The least revision of the progress notification that the client waits for, or 0. */
  private long progressWanted;

  WatchStream(
      StoreClient store,
      Identity identity,
      WatchHub hub,
      ScheduledExecutorService loop,
      StreamObserver<WatchResponse> observer) {
    this.store = store;
    this.identity = identity;
    this.hub = hub;
    this.loop = loop;
    call = Calls.onEnd(observer, () -> loop.execute(this::end));
    call.disableAutoRequest();
    call.setOnReadyThreshold(UNSENT_BYTES);
    call.setOnReadyHandler(() -> loop.execute(this::resume));
    progressTimer =
        loop.scheduleWithFixedDelay(
            this::notifyIdleWatchers, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
  }

  private void end() {
    isOver = true;
    progressTimer.cancel(false);
    hub.follow(this, false);
    watchers.values().forEach(hub::remove);
    watchers.clear();
  }

  private void resume() {
    if (wantsRequest && isReady()) {
      wantsRequest = false;
      call.request(1);
    }
    hub.wake();
    advanced();
  }

  private void requestDone() {
    wantsRequest = true;
    resume();
  }

  @Override
  public void onNext(WatchRequest request) {
    loop.execute(() -> {
      if (request.hasCreate()) {
        create(request.getCreate());
        return;
      } else if (request.hasCancel()) {
        cancel(request.getCancel().getWatchId());
      } else if (request.hasProgress() && progressWanted == 0 && !isOver) {
        hub.follow(this, true);
        progressWanted = Math.max(1, store.revision());
      }
      requestDone();
    });
  }

  @Override
  public void onError(Throwable failure) {
    loop.execute(this::end);
  }

  /** Watches go on after the client has finished sending, as in etcd. */
  @Override
  public void onCompleted() {}

  private void create(WatchCreateRequest request) {
    if (isOver) {
      return;
    }
    store
        .read(Command.newBuilder().setCheckWatch(Watcher.spanOf(request)))
        .whenCompleteAsync(
            (reply, failure) -> {
              EtcdError error = failure == null ? null : Calls.error(failure);
              if (failure == null) {
                open(request, reply.getRevision());
              } else if (error == EtcdError.PERMISSION_DENIED || error == EtcdError.TOO_LARGE) {
                refuse(error.text());
              } else {
                loop.schedule(() -> create(request), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                return;
              }
              requestDone();
            },
            loop);
  }

  private void open(WatchCreateRequest request, long revision) {
    KeySpan span = Watcher.spanOf(request);
    long start = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    if (start < 0) {
      refuse(EtcdError.COMPACTED.text());
    } else if (KeyRange.of(span.getKey(), span.getRangeEnd()).isEmpty()) {
      refuse("mvcc: watcher range is empty");
    } else if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
      refuse("mvcc: duplicate watch ID provided on the WatchStream");
    } else if (!isOver) {
      long id = request.getWatchId() != 0 ? request.getWatchId() : freeId();
      Watcher watcher = new Watcher(request.toBuilder().setWatchId(id).build(), start, this);
      try {
        hub.add(watcher, start > revision);
        watchers.put(id, watcher);
        send(response(id, revision).setCreated(true));
      } catch (EtcdException e) {
        refuse(e.error().text());
      }
    }
  }

  private long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void refuse(String reason) {
    send(
        response(NO_WATCH, store.revision())
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason));
  }

  private void cancel(long id) {
    Watcher watcher = watchers.remove(id);
    if (watcher != null) {
      hub.remove(watcher);
      send(response(id, store.revision()).setCanceled(true));
    }
  }

  @Override
  public boolean isReady() {
    return !isOver && call.isReady();
  }

  @Override
  public void deliver(Watcher watcher, List<Event> events) {
    newestSent = Math.max(newestSent, events.get(events.size() - 1).getKv().getModRevision());
    WatchResponse.Builder response = response(watcher.request.getWatchId(), watcher.next - 1);
    long bytes = 0;
    for (Event event : events) {
      if (watcher.request.getFragment()) {
        if (bytes > 0 && bytes + event.getSerializedSize() > FRAGMENT_BYTES) {
          send(response.setFragment(true));
          response.clearEvents().clearFragment();
          bytes = 0;
        }
        bytes += event.getSerializedSize();
      }
      response.addEvents(event);
    }
    send(response);
  }

  @Override
  public void cancelled(Watcher watcher, EtcdError error, long compacted) {
    watchers.remove(watcher.request.getWatchId());
    // Both are unchanged unless the store has gone back.
    newestSent = Math.min(newestSent, store.revision());
    progressWanted = Math.min(progressWanted, store.revision());
    send(
        response(watcher.request.getWatchId(), store.revision())
            .setCanceled(true)
            .setCompactRevision(compacted)
            .setCancelReason(compacted > 0 ? "" : error.text()));
    loop.execute(this::advanced);
  }

  @Override
  public void advanced() {
    long revision = progressWanted > 0 && isReady() ? progress() : 0;
    if (revision > 0 && revision >= progressWanted) {
      progressWanted = 0;
      hub.follow(this, false);
      send(response(NO_WATCH, revision));
    }
  }

  /**
   * The revision up to which all watchers have everything, or 0 if that cannot be announced now.
   * Clients resume after it, so it must not lie before a sent event or a watcher's start.
   */
  private long progress() {
    long revision = store.revision();
    long least = newestSent;
    for (Watcher watcher : watchers.values()) {
      revision = Math.min(revision, hub.nextOf(watcher) - 1);
      least = Math.max(least, watcher.request.getStartRevision() - 1);
    }
    return revision >= least ? revision : 0;
  }

  private void notifyIdleWatchers() {
    for (Watcher watcher : watchers.values()) {
      long revision = Math.min(store.revision(), hub.nextOf(watcher) - 1);
      boolean hasStarted = revision >= watcher.request.getStartRevision() - 1;
      if (revision > 0
          && hasStarted
          && watcher.isIdle
          && watcher.request.getProgressNotify()
          && isReady()) {
        send(response(watcher.request.getWatchId(), revision));
      }
      watcher.isIdle = true;
    }
    advanced();
  }

  private WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(identity.header(revision)).setWatchId(id);
  }

  private void send(WatchResponse.Builder response) {
    if (!isOver) {
      call.onNext(response.build());
    }
  }
}
