package dev.lockstep.apps.secret;

import dev.lockstep.client.ServiceProxy;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Asks several members the same, and asks again those that give no usable answer. */
@NullMarked
final class MemberPoll implements AutoCloseable {
  private static final long FIRST_PAUSE_MILLIS = 5;
  private static final long LONGEST_PAUSE_MILLIS = 500;

  private final ServiceProxy proxy;
  private final byte[] query;
  private final BiFunction<Integer, byte[], Optional<byte[]>> check;
  private final SortedMap<Integer, byte[]> answers = new TreeMap<>();
  private volatile boolean closed;

  /**
   * Starts asking.
   *
   * @param check turns a member's answer into what is kept of it, or into nothing
   */
  MemberPoll(
      ServiceProxy proxy,
      Collection<Integer> members,
      byte[] query,
      BiFunction<Integer, byte[], Optional<byte[]>> check) {
    this.proxy = proxy;
    this.query = query;
    this.check = check;
    members.forEach(member -> ask(member, FIRST_PAUSE_MILLIS));
  }

  private void ask(int member, long pauseMillis) {
    if (closed) {
      return;
    }
    proxy
        .askOne(member, query)
        .handleAsync((answer, failure) ->
            failure == null ? check.apply(member, answer) : Optional.<byte[]>empty())
        .thenAccept(kept -> {
          if (kept.isPresent()) {
            add(member, kept.get());
          } else {
            CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS)
                .execute(() -> ask(member, Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS)));
          }
        });
  }

  private synchronized void add(int member, byte[] answer) {
    answers.put(member, answer);
    notifyAll();
  }

  /** The answers by member, once they are enough or the time is up. */
  synchronized SortedMap<Integer, byte[]> await(
      Predicate<SortedMap<Integer, byte[]>> enough, Duration patience) {
    long deadline = System.nanoTime() + patience.toNanos();
    try {
      for (long left = patience.toNanos();
          left > 0 && !enough.test(answers);
          left = deadline - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return new TreeMap<>(answers);
  }

  @Override
  public void close() {
    closed = true;
  }
}
