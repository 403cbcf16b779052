package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.capacity.Capacity;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Joins requests with one {@code Idempotency-Key}, and remembers the results that their group does
 * not. When it is full, it refuses new keys instead of forgetting one early. Thread-safe.
 */
@NullMarked
final class IdempotencyKeys {
  static final String HEADER = "Idempotency-Key";
  static final Duration KEPT = Duration.ofMinutes(10);
  private static final int ENTRY_BYTES = 600;

  private record Key(String identity, String text) {}

  private record Call(
      byte[] fingerprint, CompletableFuture<Response> result, Capacity.Claim claim) {}

  private record Expiry(Key key, long nanos) {}

  final Capacity memory;
  private final Map<Key, Call> calls = new HashMap<>();
  private final Deque<Expiry> expiries = new ArrayDeque<>();
  private final LongSupplier clock;

  IdempotencyKeys(long mostBytes, LongSupplier clock) {
    memory = new Capacity("idempotency-keys", mostBytes);
    this.clock = clock;
  }

  /**
   * The key in a header, which arrives with one character for each byte. Clients send UTF-8 or ISO
   * 8859-1, and those that follow the IETF's draft put the key in quotes.
   */
  static String keyOf(String header) {
    byte[] bytes = header.getBytes(ISO_8859_1);
    String decoded = new String(bytes, UTF_8);
    String key = Arrays.equals(decoded.getBytes(UTF_8), bytes) ? decoded : header;
    if (key.length() > 1 && key.startsWith("\"") && key.endsWith("\"")) {
      key = key.substring(1, key.length() - 1);
    }
    try {
      KeyedCommand.checkKey(key);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest("The header " + HEADER + " is not valid: " + e.getMessage() + ".");
    }
    return key;
  }

  /**
   * Starts the call, unless the key is known.
   *
   * @param meaning what must be equal in each repetition
   * @param start returns a future that does not fail
   */
  CompletableFuture<Response> once(
      String identity,
      String text,
      byte[] meaning,
      Function<KeyedRequest, CompletableFuture<Response>> start) {
    Key key = new Key(identity, text);
    Call call = new Call(fingerprint(meaning), new CompletableFuture<>(), memory.claim(identity));
    Call first = register(key, call);
    if (first == null) {
      KeyedRequest keyed = new KeyedRequest(text, meaning);
      keyed
          .run(() -> start.apply(keyed))
          .thenAccept(response -> {
            ended(key, call, response, keyed.isKeptInGroup());
            call.result.complete(response);
          });
      return call.result;
    } else if (!Arrays.equals(first.fingerprint, call.fingerprint)) {
      throw reused();
    }
    return first.result.thenApply(IdempotencyKeys::replayed);
  }

  static Problem reused() {
    return Problem.notExecuted(
        422,
        "key-reused",
        "This " + HEADER + " belongs to another request, which may have taken effect.");
  }

  static Response replayed(Response response) {
    return response.withHeader("Idempotent-Replayed", "true");
  }

  private synchronized @Nullable Call register(Key key, Call call) {
    while (!expiries.isEmpty() && clock.getAsLong() - expiries.getFirst().nanos >= 0) {
      forget(expiries.removeFirst().key);
    }
    if (!calls.containsKey(key) && !call.claim.resize(ENTRY_BYTES)) {
      throw Problem.full("memory for idempotency keys");
    }
    return calls.putIfAbsent(key, call);
  }

  /** A call that found no room or no group was not executed, so its repetition may try again. */
  private synchronized void ended(Key key, Call call, Response response, boolean isKeptInGroup) {
    if (isKeptInGroup || response.asksForRetry()) {
      forget(key);
    } else {
      call.claim.force((long) ENTRY_BYTES + key.text.length() + response.body.length);
      expiries.add(new Expiry(key, clock.getAsLong() + KEPT.toNanos()));
    }
  }

  private void forget(Key key) {
    Objects.requireNonNull(calls.remove(key)).claim.close();
  }

  private static byte[] fingerprint(byte[] meaning) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(meaning);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
