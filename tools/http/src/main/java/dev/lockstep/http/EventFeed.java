package dev.lockstep.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Server-sent events with ids, for one caller. The server asks for more when it has sent the last
 * ones, so a slow caller loses none.
 */
@NullMarked
@FunctionalInterface
public interface EventFeed {
  /** An event. A caller that connects again names the last id in {@code Last-Event-ID}. */
  record Item(long id, String data) {}

  /**
   * The next events, without blocking. An empty list should come only after a pause. A failure is
   * sent as the event {@code problem}, and ends the stream.
   */
  CompletableFuture<List<Item>> next();
}
