package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** One connection that reads an {@link EventStream}. */
@NullMarked
final class Subscriber {
  private static final long UNREAD_BYTES_MAX = 1 << 20;
  private static final long KEEP_ALIVE_MILLIS = 15_000;

  private final Context loop;
  private final HttpServerRequest request;
  private final AtomicLong unread = new AtomicLong();
  private final AtomicBoolean isDropped = new AtomicBoolean();

  Subscriber(Context loop, HttpServerRequest request) {
    this.loop = loop;
    this.request = request;
  }

  /** Call it on the event loop. */
  void start(EventStream stream, Runnable onEnd) {
    Runnable unsubscribe = stream.subscribe(this::send);
    long timer = loop.owner().setPeriodic(KEEP_ALIVE_MILLIS, id -> send(":\n\n".getBytes(UTF_8)));
    request
        .response()
        .setChunked(true)
        .putHeader("X-Accel-Buffering", "no")
        .closeHandler(
            closed -> {
              unsubscribe.run();
              loop.owner().cancelTimer(timer);
              onEnd.run();
            });
    request.response().write(": listening\n\n" + stream.opening);
  }

  private void send(byte[] event) {
    if (isDropped.get()) {
      return;
    }
    if (unread.getAndAdd(event.length) > UNREAD_BYTES_MAX) {
      isDropped.set(true);
      loop.runOnContext(now -> Connections.abort(request.connection()));
    } else {
      loop.runOnContext(
          now ->
              request
                  .response()
                  .write(Buffer.buffer(event))
                  .onComplete(sent -> unread.addAndGet(-event.length)));
    }
  }
}
