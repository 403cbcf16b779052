package dev.lockstep.cli.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.web.ServiceProblems;
import dev.lockstep.http.Field;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.kv.Expectation;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The key-value store over HTTP. Versions are entity tags. */
@NullMarked
final class KvRoutes {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 10_000;
  private static final int MATCH_ANY_TRIES = 20;
  private static final String ENCODING =
      "base64url if keys in the URL are written so. By default they are percent-encoded bytes.";
  private static final String IF_MATCH = "If-Match";
  private static final String IF_NONE_MATCH = "If-None-Match";
  private static final Pattern TAG = Pattern.compile("\"([0-9]{1,18})\"");

  record Written(@Field("The key's new version, which is also its ETag.") long version) {}

  record Deleted(@Field("Whether the key had a value.") boolean deleted) {}

  record KeyValue(byte[] key, byte[] value, long version) {}

  record Page(
      List<KeyValue> entries,
      @Field(value = "The cursor for the next page; absent on the last one.", optional = true)
          @Nullable String next) {}

  private final KeyValueStore store;

  private KvRoutes(KeyValueStore store) {
    this.store = store;
  }

  static List<Route> of(Invoker invoker) {
    KvRoutes kv = new KvRoutes(new KeyValueStore(invoker));
    String path = "/v1/kv/{key}";
    String tag = "The version of the key, in quotes.";
    String ifMatch = "An ETag that the key must have, or * if it must have any value.";
    return List.of(
        keyed(Route.get(path, "getValue", "Read the value of a key."))
            .header(IF_NONE_MATCH, "An ETag; the status is 304 if the key still has it.")
            .returns(byte[].class)
            .returnsHeader("ETag", tag)
            .async(explained(kv::get)),
        keyed(Route.put(path, "putValue", "Set the value of a key."))
            .header(IF_MATCH, ifMatch)
            .header(IF_NONE_MATCH, "* if the key must have no value.")
            .accepts(byte[].class)
            .returns(Written.class)
            .returnsHeader("ETag", tag)
            .async(explained(request -> writing(invoker, request).put(request))),
        keyed(Route.delete(path, "deleteValue", "Remove a key."))
            .header(IF_MATCH, ifMatch)
            .returns(Deleted.class)
            .async(explained(request -> writing(invoker, request).delete(request))),
        Route.get(
                "/v1/kv", "listValues", "Read a page of a range, in the order of the keys' bytes.")
            .query("from", String.class, "The first key.")
            .query("to", String.class, "The first key after the range.")
            .query("prefix", String.class, "What all keys start with, instead of 'from' and 'to'.")
            .query(
                "limit",
                int.class,
                "The most entries, 1 to 10000 (default: 100). A page may have fewer although more follow.")
            .query("cursor", String.class, "The 'next' of the previous page.")
            .query("encoding", String.class, ENCODING)
            .returns(Page.class)
            .async(explained(kv::range)));
  }

  private static KvRoutes writing(Invoker invoker, Request request) {
    return new KvRoutes(new KeyValueStore(request.calls(invoker)));
  }

  private static Route.Builder keyed(Route.Builder route) {
    return route
        .restOfPath("key", "The key, which may be empty.")
        .query("encoding", String.class, ENCODING);
  }

  private static Function<Request, CompletableFuture<Response>> explained(
      Function<Request, CompletableFuture<Response>> handler) {
    return request ->
        handler
            .apply(request)
            .exceptionally(
                failure -> {
                  throw failure.getCause() instanceof ServiceException refused
                      ? ServiceProblems.of(refused)
                      : new CompletionException(
                          Objects.requireNonNullElse(failure.getCause(), failure));
                });
  }

  private CompletableFuture<Response> get(Request request) {
    return store
        .getAsync(key(request))
        .thenApply(
            found -> {
              KeyValueStore.Entry entry =
                  found.orElseThrow(
                      () -> Problem.notExecuted(404, "no-such-key", "The key has no value."));
              String tag = tag(entry.version());
              boolean isKnown =
                  Stream.of(request.header(IF_NONE_MATCH).orElse("").split(","))
                      .map(String::strip)
                      .anyMatch(List.of("*", tag, "W/" + tag)::contains);
              return (isKnown ? Response.empty().withStatus(304) : Response.bytes(entry.value()))
                  .withHeader("ETag", tag);
            });
  }

  private CompletableFuture<Response> put(Request request) {
    byte[] key = key(request);
    byte[] value = request.body();
    if (value.length > KeyValueService.VALUE_BYTES_MAX) {
      throw Problem.notExecuted(
          413,
          "too-large",
          "A value may have at most " + KeyValueService.VALUE_BYTES_MAX + " bytes.");
    }
    Function<Expectation, CompletableFuture<KeyValueStore.Outcome>> swap =
        expected -> store.compareAndSetAsync(key, expected, value);
    String match = request.header(IF_MATCH).orElse(null);
    String noneMatch = request.header(IF_NONE_MATCH).orElse(null);
    if (noneMatch != null && (match != null || !noneMatch.equals("*"))) {
      throw Problem.badRequest("A write takes either If-Match, or If-None-Match: *.");
    }
    CompletableFuture<Long> written =
        noneMatch != null
            ? swap.apply(Expectation.absent()).thenApply(KvRoutes::version)
            : match != null ? ifMatch(key, match, swap) : store.putAsync(key, value);
    return written.thenApply(
        version -> Response.json(new Written(version)).withHeader("ETag", tag(version)));
  }

  private CompletableFuture<Response> delete(Request request) {
    byte[] key = key(request);
    return request
        .header(IF_MATCH)
        .map(
            match ->
                ifMatch(key, match, expected -> store.compareAndDeleteAsync(key, expected))
                    .thenApply(version -> true))
        .orElseGet(() -> store.deleteAsync(key))
        .thenApply(deleted -> Response.json(new Deleted(deleted)));
  }

  private CompletableFuture<Long> ifMatch(
      byte[] key,
      String match,
      Function<Expectation, CompletableFuture<KeyValueStore.Outcome>> swap) {
    Matcher tag = TAG.matcher(match);
    if (tag.matches()) {
      return swap.apply(Expectation.version(Long.parseLong(tag.group(1))))
          .thenApply(KvRoutes::version);
    } else if (!match.equals("*")) {
      throw Problem.badRequest("If-Match takes * or one ETag with its quotes, such as \"12\".");
    }
    return store
        .getAsync(key)
        .thenCompose(
            found ->
                ifPresent(
                    found.map(KeyValueStore.Entry::version).orElse(0L), swap, MATCH_ANY_TRIES));
  }

  /** The service cannot expect "any value", so this expects the last version that it has seen. */
  private static CompletableFuture<Long> ifPresent(
      long version,
      Function<Expectation, CompletableFuture<KeyValueStore.Outcome>> swap,
      int tries) {
    if (version == 0) {
      throw unmet(0);
    } else if (tries == 0) {
      throw Problem.notExecuted(429, "busy", "Other calls keep changing the key.");
    }
    return swap.apply(Expectation.version(version))
        .thenCompose(
            outcome ->
                outcome.done()
                    ? completedFuture(outcome.version())
                    : ifPresent(outcome.version(), swap, tries - 1));
  }

  private static long version(KeyValueStore.Outcome outcome) {
    if (!outcome.done()) {
      throw unmet(outcome.version());
    }
    return outcome.version();
  }

  private static Problem unmet(long version) {
    return Problem.notExecuted(
            412,
            "precondition-failed",
            version == 0 ? "The key has no value." : "The key has version " + version + ".")
        .with(Map.of("version", version));
  }

  private CompletableFuture<Response> range(Request request) {
    Optional<byte[]> from = bound(request, "from");
    Optional<byte[]> to = bound(request, "to");
    Optional<byte[]> prefix = bound(request, "prefix");
    if (prefix.isPresent()) {
      if (from.isPresent() || to.isPresent()) {
        throw Problem.badRequest("Give either 'prefix', or 'from' and 'to'.");
      }
      from = prefix;
      to = after(prefix.get());
    }
    Optional<byte[]> cursor = request.queryBytes("cursor").map(KvRoutes::fromBase64);
    if (cursor.isPresent() && cursor.get().length > KeyValueService.KEY_BYTES_MAX + 1) {
      throw Problem.badRequest("The cursor is not the 'next' of a page.");
    }
    int limit =
        request.queryNumber("limit", 1, MAX_LIMIT).map(Long::intValue).orElse(DEFAULT_LIMIT);
    return store
        .rangeAsync(cursor.isPresent() ? cursor : from, to, limit)
        .thenApply(
            page ->
                Response.json(
                    new Page(
                        page.entries().stream()
                            .map(each -> new KeyValue(each.key(), each.value(), each.version()))
                            .toList(),
                        page.next()
                            .map(Base64.getUrlEncoder().withoutPadding()::encodeToString)
                            .orElse(null))));
  }

  /** The least key above all that have this prefix. */
  private static Optional<byte[]> after(byte[] prefix) {
    for (int last = prefix.length - 1; last >= 0; last--) {
      if (prefix[last] != (byte) 0xff) {
        byte[] next = Arrays.copyOf(prefix, last + 1);
        next[last]++;
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  private static Optional<byte[]> bound(Request request, String name) {
    return request.queryBytes(name).map(written -> decoded(request, written));
  }

  private static byte[] key(Request request) {
    return decoded(request, request.pathBytes("key"));
  }

  private static byte[] decoded(Request request, byte[] written) {
    Optional<String> encoding = request.query("encoding");
    if (encoding.isPresent() && !encoding.get().equals("base64url")) {
      throw Problem.badRequest("The only 'encoding' is base64url.");
    }
    byte[] key = encoding.isPresent() ? fromBase64(written) : written;
    if (key.length > KeyValueService.KEY_BYTES_MAX) {
      throw Problem.notExecuted(
          414, "too-large", "A key may have at most " + KeyValueService.KEY_BYTES_MAX + " bytes.");
    }
    return key;
  }

  private static byte[] fromBase64(byte[] text) {
    try {
      return Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest("A key or the cursor is not base64url.");
    }
  }

  private static String tag(long version) {
    return "\"" + version + "\"";
  }
}
