package dev.lockstep.typed;

import dev.lockstep.api.TimedService;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * At most one timer for each key, in the replicated state. See {@link TypedService#timers}.
 *
 * @param <K> the key, as in a {@link StoredMap}
 */
@NullMarked
public final class Timers<K> {
  /** Each run of an idle group's timer costs a consensus instance. */
  private static final Duration SHORTEST_PERIOD = Duration.ofSeconds(1);

  private final Scope scope;
  private final String name;
  private final byte[] prefix;
  private final KeyCodec keys;
  private final Consumer<K> action;

  Timers(Scope scope, String name, Class<K> key, Consumer<K> action) {
    this.scope = scope;
    this.name = name;
    this.action = action;
    prefix = StoreLayout.ENTRY.prefix(name);
    keys = KeyCodec.of(key, "the key of the timers '" + name + "'");
    scope.declare(
        name,
        (version, lines) -> {
          lines.add(name + " timer: " + keys.shape());
          keys.describeEnums(name, version, lines);
        });
  }

  /**
   * Sets or moves the key's timer, which then fires once. One whose time has passed fires in the
   * next batch.
   */
  public void set(K key, Instant time) {
    byte[] timer = toChange(key);
    scope.timers.set(timer, due(time));
  }

  /**
   * Sets the key's timer to fire at {@code first}, and at each multiple of the period after that,
   * until it is cancelled or set again. A refusal or a failure of the action does not end it. Runs
   * that were missed, as while the group was down, are made up by a single one.
   *
   * @throws IllegalArgumentException if the period is less than a second
   */
  public void repeat(K key, Instant first, Duration period) {
    if (period.compareTo(SHORTEST_PERIOD) < 0) {
      throw new IllegalArgumentException(
          "the period of a timer is " + period + " but must be at least a second");
    }
    byte[] timer = toChange(key);
    scope.timers.repeat(
        timer,
        due(first),
        new TimerQueue.Schedule(Math.max(0, micros(first)), TimeUnit.MICROSECONDS.convert(period)));
  }

  private byte[] toChange(K key) {
    scope.writing(name);
    byte[] timer = keys.encode(prefix, key, scope.version());
    scope.meetsOverdue(timer);
    return timer;
  }

  private long due(Instant time) {
    return Math.min(Math.max(micros(time), scope.nextMicros()), TimedService.NEVER - 1);
  }

  private static long micros(Instant time) {
    return TimeUnit.MICROSECONDS.convert(
        Duration.ofSeconds(time.getEpochSecond(), time.getNano() + 999L));
  }

  /** Removes the key's timer, and returns whether it had one. */
  public boolean cancel(K key) {
    scope.writing(name);
    byte[] timer = keys.encode(prefix, key);
    return !scope.meetsOverdue(timer) && scope.timers.cancel(timer);
  }

  /** When the key's timer fires. For a call it is empty if that time has come, or there is none. */
  public Optional<Instant> get(K key) {
    byte[] timer = keys.encode(prefix, key);
    long micros = scope.meetsOverdue(timer) ? TimedService.NEVER : scope.timers.timeOf(timer);
    return micros == TimedService.NEVER
        ? Optional.empty()
        : Optional.of(Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
  }

  /** The timer's key as this code reads it. */
  byte[] reread(byte[] timer) {
    return keys.encode(prefix, keys.decode(timer, prefix.length));
  }

  String keyAsJson(byte[] timer) {
    Object key = keys.decode(timer, prefix.length);
    return new String(
        CanonicalJson.write("", keys.json(), key, scope.version()), StandardCharsets.UTF_8);
  }

  @SuppressWarnings("unchecked") // the codec was made for K
  void fire(byte[] timer) {
    action.accept((K) keys.decode(timer, prefix.length));
  }
}
