package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Server-sent events for all who listen. Nothing is kept for those who come later. Thread-safe. */
@NullMarked
public final class EventStream {
  private final Set<Consumer<byte[]>> listeners = new CopyOnWriteArraySet<>();
  final String opening;

  /** Without an opening event. */
  public EventStream() {
    opening = "";
  }

  /** Each listener gets this event first. */
  public EventStream(String event, Object data) {
    opening = text(event, data);
  }

  private static String text(String event, Object data) {
    return "event: " + event + "\ndata: " + JsonBodies.write(data) + "\n\n";
  }

  /**
   * Sends a record as JSON, without blocking. A listener that has too much unread is disconnected.
   */
  public void publish(String event, Object data) {
    if (!listeners.isEmpty()) {
      byte[] text = text(event, data).getBytes(UTF_8);
      listeners.forEach(listener -> listener.accept(text));
    }
  }

  /** Returns what ends the subscription. */
  Runnable subscribe(Consumer<byte[]> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
