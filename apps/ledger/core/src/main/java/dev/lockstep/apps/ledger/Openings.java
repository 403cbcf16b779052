package dev.lockstep.apps.ledger;

import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gets a client the openings that it may have, a few at a time. It asks all members at once, and
 * believes a refusal only from f+1. Not thread-safe.
 */
@NullMarked
final class Openings {
  /** The entries of one question, for each of which a replica reads its archive. Divides a tile. */
  static final int RUN = 8;

  /** The time for which a refusal is cached. */
  private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long PAUSE_MILLIS = 100;
  private static final byte[] WITHHELD = new byte[Opening.BYTES];

  private final Supplier<View> view;
  private final BiFunction<Integer, byte[], CompletableFuture<byte[]>> asking;
  private final Duration patience;

  /** What each member has last said about {@link #run}. */
  private Map<Integer, byte[]> answers = Map.of();

  private long run = -1;
  private long askedAt;

  Openings(
      Supplier<View> view,
      BiFunction<Integer, byte[], CompletableFuture<byte[]>> asking,
      Duration patience) {
    this.view = view;
    this.asking = asking;
    this.patience = patience;
  }

  /**
   * Null for an entry that is not blinded, and for one that the group does not open to this client.
   *
   * @throws UncheckedIOException if the members neither open it nor refuse in time
   */
  @Nullable Opening of(long index, Entry entry) {
    if (!entry.isBlinded()) {
      return null;
    }
    boolean isKnown =
        run == index / RUN
            && (fitting(index, entry) != null
                || (isRefused(index) && System.nanoTime() - askedAt < REFUSAL_NANOS));
    if (!isKnown) {
      ask(index, entry);
    }
    return fitting(index, entry);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a failed question is asked again
  private void ask(long index, Entry entry) {
    run = index / RUN;
    askedAt = System.nanoTime();
    Map<Integer, byte[]> arriving = new ConcurrentHashMap<>();
    answers = arriving;
    Semaphore arrivals = new Semaphore(0);
    Map<Integer, CompletableFuture<byte[]>> questions = new HashMap<>();
    try {
      for (boolean asks = true; fitting(index, entry) == null && !isRefused(index); ) {
        if (System.nanoTime() - askedAt > patience.toNanos()) {
          throw new UncheckedIOException(new IOException("no replica opens entry " + index));
        }
        for (View.Member member : asks ? view.get().members() : List.<View.Member>of()) {
          int id = member.replica();
          CompletableFuture<byte[]> last = questions.get(id);
          if (last == null || last.isDone()) {
            CompletableFuture<byte[]> next = asking.apply(id, Operation.OPENINGS.withNumbers(run));
            questions.put(id, next);
            next.thenAccept(answer -> arriving.put(id, answer)).thenRun(arrivals::release);
          }
        }
        asks = !arrivals.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("interrupted"));
    } finally {
      questions.values().forEach(question -> question.cancel(false));
    }
  }

  /** What the members have said in the place of this entry. */
  private List<byte[]> said(long index) {
    int from = (int) (index % RUN) * Opening.BYTES;
    return answers.values().stream()
        .filter(answer -> answer.length >= from + Opening.BYTES)
        .map(answer -> Arrays.copyOfRange(answer, from, from + Opening.BYTES))
        .toList();
  }

  private boolean isRefused(long index) {
    return said(index).stream().filter(each -> Arrays.equals(each, WITHHELD)).count()
        > view.get().faults();
  }

  private @Nullable Opening fitting(long index, Entry entry) {
    return said(index).stream()
        .map(each -> new Opening(each, 0))
        .filter(each -> each.fits(entry))
        .findAny()
        .orElse(null);
  }
}
