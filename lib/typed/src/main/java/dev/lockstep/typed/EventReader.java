package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.Invoker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads an {@link EventLog}. Each page is an ordinary read, on which a quorum of replicas agrees.
 * Safe for any number of threads.
 *
 * <pre>{@code
 * EventReader.of("bids", Bid.class, proxy)
 *     .follow(lastHandled, event -> handle(event.position(), event.value()));
 * }</pre>
 *
 * @param <E> the type of the events
 */
@NullMarked
public final class EventReader<E> {
  /** In place of a position: begin with the oldest event that the log still has. */
  public static final long OLDEST = -1;

  /** The most events that a page may have. */
  public static final int MAX_PAGE = 1000;

  /** The code of the refusal when the log has removed events after the given position. */
  public static final String TRIMMED = "events-trimmed";

  /** The code of the refusal when the log has not reached the given position. */
  public static final String AHEAD = "position-ahead";

  /**
   * The code of a refusal: a restore has discarded that event. The message names the last kept one.
   */
  public static final String DISCARDED = "position-discarded";

  private static final long IDLE_MILLIS = 200;

  private final String log;
  private final Function<String, E> decoder;
  private final SealedCalls sealing;
  private final Invoker invoker;

  private EventReader(
      String log, Function<String, E> decoder, SealedCalls sealing, Invoker invoker) {
    this.sealing = sealing;
    this.log = Codecs.checkedName(log);
    this.decoder = decoder;
    this.invoker = invoker;
  }

  /** A reader that calls through a {@code ServiceProxy}, which stays the caller's to close. */
  public static <E> EventReader<E> of(String log, Class<E> type, Invoker invoker) {
    Codec codec = Codecs.of(type, "the event log '" + log + "'");
    return new EventReader<>(
        log, json -> type.cast(decode(json, codec)), SealedCalls.of(codec), invoker);
  }

  /** A reader that leaves each event as one line of JSON, for programs that pass it on. */
  public static EventReader<String> ofJson(String log, Invoker invoker) {
    return ofJson(new ServiceDescription.Log(log, "{}"), invoker);
  }

  /** The same with the log's description, by which it opens the {@link Sealed} values. */
  public static EventReader<String> ofJson(ServiceDescription.Log log, Invoker invoker) {
    return new EventReader<>(log.name(), json -> json, SealedCalls.of(log), invoker);
  }

  private static Object decode(String json, Codec codec) {
    try {
      return CanonicalJson.read(json.getBytes(UTF_8), 0, codec, Codec.CLIENT);
    } catch (Mismatch e) {
      throw new IllegalStateException(
          "an event does not fit this reader's type: " + e.sentence("it"), e);
    }
  }

  /**
   * The events after a position, oldest first. A page ends at the limit or at about 256 KiB, so
   * only an empty one says that there are no more.
   *
   * @param after the position of the last event that the caller has, 0, or {@link #OLDEST}
   * @return fails with a {@link RefusedException}, such as {@link #TRIMMED} or {@code forbidden},
   *     or with an {@link InvocationException}
   */
  public CompletableFuture<List<Event<E>>> page(long after, int limit) {
    byte[] command =
        CanonicalJson.write(
            EventLogs.READ + " ", EventLogs.QUERY, new EventLogs.Query(log, after, limit), 1);
    return sealing.opening(
        TypedCalls.result(invoker.invokeUnorderedAsync(command)),
        lines -> new String(lines, UTF_8).lines().map(this::event).toList());
  }

  private Event<E> event(String line) {
    int space = line.indexOf(' ');
    return new Event<>(
        Long.parseLong(line, 0, space, 10),
        decoder.apply(
            new String(sealing.open(line.substring(space + 1).getBytes(UTF_8), invoker), UTF_8)));
  }

  /**
   * As {@link #page}, for a loop that waits for events. If there are none or the group does not
   * answer, it completes with an empty list after a pause of 200 ms.
   */
  public CompletableFuture<List<Event<E>>> poll(long after) {
    return page(after, MAX_PAGE)
        .exceptionallyCompose(
            failure -> isUnsent(failure.getCause()) ? page(after, MAX_PAGE) : failedFuture(failure))
        .exceptionally(
            failure -> {
              Throwable cause = failure.getCause();
              if (!willPass(cause)) {
                throw new CompletionException(cause);
              }
              return List.of();
            })
        .thenCompose(
            events ->
                events.isEmpty()
                    ? new CompletableFuture<List<Event<E>>>()
                        .completeOnTimeout(events, IDLE_MILLIS, TimeUnit.MILLISECONDS)
                    : completedFuture(events));
  }

  /** That happens once when a session has expired, and each time when the proxy is closed. */
  private static boolean isUnsent(@Nullable Throwable failure) {
    return failure instanceof InvocationException call
        && !(call instanceof InvocationTimeoutException)
        && call.outcome() == InvocationException.Outcome.NOT_EXECUTED;
  }

  private static boolean willPass(@Nullable Throwable failure) {
    return failure instanceof InvocationException call
        && call.outcome() != InvocationException.Outcome.REFUSED
        && !isUnsent(call);
  }

  /**
   * Passes each event after a position to the listener, once and in order, on this thread. It waits
   * for new events, and for a group that does not answer. So it ends only by an exception, which
   * may be the listener's.
   *
   * @param after as for {@link #page}
   * @throws RefusedException if the client may not read the log, or has fallen behind what it keeps
   * @throws InvocationException if the proxy is closed
   */
  public void follow(long after, Consumer<? super Event<E>> listener) throws InterruptedException {
    long position = after;
    try {
      while (!Thread.interrupted()) {
        for (Event<E> event : poll(position).get()) {
          listener.accept(event);
          position = event.position();
        }
      }
      throw new InterruptedException();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }
}
