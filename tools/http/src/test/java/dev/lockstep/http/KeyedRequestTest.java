package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.KeyedCommand;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyedRequestTest {
  private final Map<ByteBuffer, byte[]> kept = new HashMap<>();

  /** A group whose commands reply with their number. */
  private final Invoker group =
      (Invoker)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Invoker.class},
              (self, method, arguments) -> {
                byte[] next = {(byte) kept.size()};
                byte[] first = kept.putIfAbsent(KeyedCommand.hashes((byte[]) arguments[0]), next);
                return completedFuture(
                    first == null
                        ? KeyedCommand.Status.FIRST.with(next)
                        : KeyedCommand.Status.REPEATED.with(first));
              });

  /** The service throttles the first two commands. */
  private int attempt() {
    KeyedRequest request = new KeyedRequest("key", new byte[0]);
    return request
        .run(() ->
            request
                .through(group)
                .invokeOrderedAsync(new byte[0])
                .thenApply(number -> Response.bytes(number).withStatus(number[0] < 2 ? 429 : 200)))
        .join()
        .status;
  }

  @Test
  void throttledRequestIsTriedAgainUntilItSucceedsOnce() {
    assertThat(List.of(attempt(), attempt(), attempt(), attempt()))
        .containsExactly(429, 429, 200, 200);
    assertThat(kept).hasSize(3);
  }

  @Test
  void headerNamesTheSameKeyInUtf8InLatin1AndInQuotes() {
    String utf8 = new String("größe".getBytes(UTF_8), ISO_8859_1);
    assertThat(List.of(utf8, "größe", '"' + utf8 + '"'))
        .map(IdempotencyKeys::keyOf)
        .containsOnly("größe");
    assertThatThrownBy(() -> IdempotencyKeys.keyOf("\"\"")).isInstanceOf(Problem.class);
  }
}
