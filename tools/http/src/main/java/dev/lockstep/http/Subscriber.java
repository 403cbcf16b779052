package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** One connection that reads an {@link EventStream} or an {@link EventFeed}. */
@NullMarked
final class Subscriber {
  private static final long KEEP_ALIVE_MILLIS = 15_000;

  private final Context loop;
  private final HttpServerRequest request;
  private final LongSupplier unreadMax;
  private final AtomicLong unread = new AtomicLong();
  private final AtomicBoolean isDropped = new AtomicBoolean();

  /** What the end of the stream has still to run. For the event loop only. */
  private final List<Runnable> endings = new ArrayList<>();

  Subscriber(Context loop, HttpServerRequest request, LongSupplier unreadMax, Runnable onEnd) {
    this.unreadMax = unreadMax;
    this.loop = loop;
    this.request = request;
    endings.add(onEnd);
  }

  /** Ends the stream when its caller's token does. Call it on the event loop. */
  void expireAt(Instant expiry) {
    long millis = Math.max(1, Duration.between(Instant.now(), expiry).toMillis());
    long timer = loop.owner().setTimer(millis, id -> fail(User.expired()));
    endings.add(() -> loop.owner().cancelTimer(timer));
  }

  /** Call it on the event loop. */
  void listenTo(EventStream stream) {
    endings.add(stream.subscribe(this::send));
    open(stream.opening);
  }

  /** Call it on the event loop. */
  void follow(EventFeed feed) {
    open("");
    pull(feed);
  }

  private void open(String opening) {
    long timer = loop.owner().setPeriodic(KEEP_ALIVE_MILLIS, id -> send(":\n\n".getBytes(UTF_8)));
    endings.add(() -> loop.owner().cancelTimer(timer));
    request
        .response()
        .setChunked(true)
        .putHeader("X-Accel-Buffering", "no")
        .closeHandler(closed -> end());
    request.response().write(": listening\n\n" + opening);
  }

  private void end() {
    endings.forEach(Runnable::run);
    endings.clear();
  }

  private void unlessEnded(Runnable step) {
    loop.runOnContext(now -> {
      if (!endings.isEmpty()) {
        step.run();
      }
    });
  }

  /** Asks for more only when the last events are sent, so a slow reader holds one portion. */
  private void pull(EventFeed feed) {
    completedFuture(feed)
        .thenCompose(EventFeed::next)
        .whenComplete((items, failure) ->
            unlessEnded(() -> {
              if (failure != null) {
                fail(failure);
              } else if (items.isEmpty()) {
                pull(feed);
              } else {
                request.response().write(text(items)).onSuccess(sent -> pull(feed));
              }
            }));
  }

  private static String text(List<EventFeed.Item> items) {
    StringBuilder text = new StringBuilder();
    for (EventFeed.Item item : items) {
      text.append("id: ").append(item.id()).append('\n');
      item.data().lines().forEach(line -> text.append("data: ").append(line).append('\n'));
      text.append('\n');
    }
    return text.toString();
  }

  private void fail(Throwable failure) {
    end();
    byte[] problem = Problem.of(failure, true).response().body;
    request.response().end("event: problem\ndata: " + new String(problem, UTF_8).strip() + "\n\n");
  }

  private void send(byte[] event) {
    if (isDropped.get()) {
      return;
    }
    if (unread.getAndAdd(event.length) > unreadMax.getAsLong()) {
      isDropped.set(true);
      loop.runOnContext(now -> Connections.abort(request.connection()));
    } else {
      unlessEnded(() ->
          request
              .response()
              .write(Buffer.buffer(event))
              .onComplete(sent -> unread.addAndGet(-event.length)));
    }
  }
}
