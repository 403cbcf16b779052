package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The answer to a request. Immutable. */
@NullMarked
public final class Response {
  private static final byte[] NOTHING = {};

  final int status;
  final Map<String, String> headers;
  final byte[] body;
  final @Nullable Consumer<Subscriber> events;

  private Response(
      int status, Map<String, String> headers, byte[] body, @Nullable Consumer<Subscriber> events) {
    this.status = status;
    this.headers = headers;
    this.body = body;
    this.events = events;
  }

  /** Status 200 with these bytes. */
  public static Response of(String mediaType, byte[] body) {
    return new Response(200, Map.of("Content-Type", mediaType), body, null);
  }

  public static Response bytes(byte[] body) {
    return of(Route.BYTES, body);
  }

  public static Response text(String text) {
    return of("text/plain; charset=utf-8", text.getBytes(UTF_8));
  }

  /** A record as JSON, without its null components. */
  public static Response json(Object value) {
    return of(Route.JSON, (JsonBodies.write(value) + "\n").getBytes(UTF_8));
  }

  /** Status 204. */
  public static Response empty() {
    return new Response(204, Map.of(), NOTHING, null);
  }

  /** Sends the stream's events from now on, until the caller leaves. */
  public static Response events(EventStream stream) {
    return streaming(subscriber -> subscriber.listenTo(stream));
  }

  /**
   * Sends the feed's events as fast as the caller reads them, until it leaves or the feed fails.
   */
  public static Response feed(EventFeed feed) {
    return streaming(subscriber -> subscriber.follow(feed));
  }

  private static Response streaming(Consumer<Subscriber> events) {
    return new Response(200, Map.of("Content-Type", Route.EVENTS), NOTHING, events);
  }

  public Response withStatus(int other) {
    return new Response(other, headers, body, events);
  }

  public Response withHeader(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new Response(status, more, body, events);
  }

  /**
   * A passing problem as a stream without events. An {@code EventSource} connects again when a
   * stream ends, but never after a status other than 200.
   */
  Response asEndedStream() {
    String text = "retry: 1000\n: " + new String(body, UTF_8).strip() + "\n\n";
    return of(Route.EVENTS, text.getBytes(UTF_8));
  }

  boolean asksForRetry() {
    return status == 429 || status == 503;
  }
}
