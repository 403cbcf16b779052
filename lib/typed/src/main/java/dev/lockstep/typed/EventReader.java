package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.Invoker;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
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
  private final BiFunction<Optional<Instant>, String, E> decoder;
  private final boolean hasTimes;
  private final SealedCalls sealing;
  private final Invoker invoker;

  /** A read beyond the end, which looks only at the entry that each append changes. */
  private final byte[] watched;

  /** Spares a follower of a filtered log to have the same events passed over again. */
  private volatile Passed passed = new Passed(0, 0);

  /** The log has no event for this client after one position and up to the other. */
  private record Passed(long after, long upTo) {}

  private EventReader(
      String log,
      BiFunction<Optional<Instant>, String, E> decoder,
      boolean hasTimes,
      SealedCalls sealing,
      Invoker invoker) {
    this.log = Codecs.checkedName(log);
    this.decoder = decoder;
    this.hasTimes = hasTimes;
    this.sealing = sealing;
    this.invoker = invoker;
    watched =
        CanonicalJson.write(
            EventLogs.READ + " ", EventLogs.QUERY, new EventLogs.Query(log, Long.MAX_VALUE, 1), 1);
  }

  /** A reader that calls through a {@code ServiceProxy}, which stays the caller's to close. */
  public static <E> EventReader<E> of(String log, Class<E> type, Invoker invoker) {
    Codec codec = Codecs.of(type, "the event log '" + log + "'");
    return new EventReader<>(
        log, (time, json) -> type.cast(decode(json, codec)), false, SealedCalls.of(codec), invoker);
  }

  /** A reader that leaves each event as one line of JSON, for programs that pass it on. */
  public static EventReader<String> ofJson(String log, Invoker invoker) {
    return ofJson(new ServiceDescription.Log(log, "{}"), invoker);
  }

  /** The same with the log's description, by which it opens the {@link Sealed} values. */
  public static EventReader<String> ofJson(ServiceDescription.Log log, Invoker invoker) {
    return new EventReader<>(log.name(), (time, json) -> json, false, SealedCalls.of(log), invoker);
  }

  /** A reader of the same events with their times. */
  public EventReader<Timed<E>> withTimes() {
    return new EventReader<>(
        log, (time, json) -> new Timed<>(time, decoder.apply(time, json)), true, sealing, invoker);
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
    Passed known = passed;
    return known.after == after && known.upTo > after
        // A restore may have discarded what was passed over.
        ? page(after, known.upTo, limit, hasTimes)
            .exceptionallyCompose(failure ->
                failure.getCause() instanceof RefusedException
                    ? page(after, after, limit, hasTimes)
                    : failedFuture(failure))
        : page(after, after, limit, hasTimes);
  }

  private CompletableFuture<List<Event<E>>> page(
      long after, long from, int limit, boolean asksForTimes) {
    byte[] command =
        CanonicalJson.write(
            (asksForTimes ? EventLogs.READ_TIMED : EventLogs.READ) + " ",
            EventLogs.QUERY,
            new EventLogs.Query(log, from, limit),
            1);
    return sealing
        .opening(
            TypedCalls.result(invoker.invokeUnorderedAsync(command)),
            reply -> events(new String(reply, UTF_8).lines().toList(), after, limit, asksForTimes))
        .exceptionally(failure ->
            asksForTimes && lacksTimes(failure.getCause())
                ? page(after, from, limit, false)
                : failedFuture(failure))
        .thenCompose(events -> events);
  }

  /** As a group says before its upgrade to 0.7. */
  private static boolean lacksTimes(@Nullable Throwable failure) {
    return failure instanceof RefusedException refused
        && refused.code().equals(RefusedException.UNKNOWN_METHOD);
  }

  /** The events in a reply. If a filter has left none but the log has more, it reads on. */
  private CompletableFuture<List<Event<E>>> events(
      List<String> lines, long after, int limit, boolean withTimes) {
    String last = lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    boolean hasPassed = last.startsWith(EventLogs.MORE) || last.startsWith(EventLogs.END);
    List<Event<E>> events =
        lines.stream()
            .limit(lines.size() - (hasPassed ? 1L : 0L))
            .map(line -> event(line, withTimes))
            .toList();
    if (hasPassed) {
      long upTo = Long.parseLong(last.substring(last.indexOf(' ') + 1));
      passed =
          new Passed(events.isEmpty() ? after : events.get(events.size() - 1).position(), upTo);
      if (events.isEmpty() && last.startsWith(EventLogs.MORE)) {
        return page(after, upTo, limit, withTimes);
      }
    }
    return completedFuture(events);
  }

  private Event<E> event(String line, boolean withTime) {
    String[] parts = line.split(" ", withTime ? 3 : 2);
    Optional<Instant> time =
        withTime && !parts[1].equals(EventLogs.NO_TIME)
            ? Optional.of(Instant.parse(parts[1]))
            : Optional.empty();
    byte[] json = sealing.open(parts[parts.length - 1].getBytes(UTF_8), invoker);
    return new Event<>(Long.parseLong(parts[0]), decoder.apply(time, new String(json, UTF_8)));
  }

  /**
   * As {@link #page}, for a loop that waits for events. If there are none or the group does not
   * answer, it waits for a replica's hint that the log has grown, and completes with an empty list
   * after 200 ms at most.
   */
  public CompletableFuture<List<Event<E>>> poll(long after) {
    CompletableFuture<Void> hint = invoker.nextChange(watched);
    return patientPage(after)
        .thenCompose(events -> events.isEmpty() ? await(hint, after) : completedFuture(events));
  }

  /** A false hint costs one page, and does not shorten the pause. */
  private CompletableFuture<List<Event<E>>> await(CompletableFuture<Void> hint, long after) {
    CompletableFuture<List<Event<E>>> result = new CompletableFuture<>();
    Passed before = passed;
    hint.thenCompose(any -> result.isDone() ? result : patientPage(after))
        .whenComplete((events, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else if (!events.isEmpty() || !passed.equals(before)) {
            result.complete(events);
          }
        });
    return result.completeOnTimeout(List.of(), IDLE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<List<Event<E>>> patientPage(long after) {
    return page(after, MAX_PAGE)
        .exceptionallyCompose(
            failure -> isUnsent(failure.getCause()) ? page(after, MAX_PAGE) : failedFuture(failure))
        .exceptionally(failure -> {
          Throwable cause = failure.getCause();
          if (!willPass(cause)) {
            throw new CompletionException(cause);
          }
          return List.of();
        });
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
