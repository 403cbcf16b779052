package dev.lockstep.cli.kv;

import static dev.lockstep.http.EntityTags.IF_MATCH;
import static dev.lockstep.http.EntityTags.IF_NONE_MATCH;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.web.ServiceProblems;
import dev.lockstep.http.EntityTags;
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
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The key-value store over HTTP. Versions are entity tags. */
@NullMarked
final class KvRoutes {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 10_000;
  private static final int MOST_TRIES = 20;
  private static final String ENCODING =
      "base64url if keys in the URL are written so. By default they are percent-encoded bytes.";
  private static final Pattern TAG = Pattern.compile("\"(0|[1-9][0-9]{0,17})\"");
  private static final Pattern ANY_TAG = Pattern.compile("(?:W/)?\"[^\"]*\"");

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
    return List.of(
        EntityTags.checkedBy(keyed(Route.get(path, "getValue", "Read the value of a key.")))
            .returns(byte[].class)
            .returnsHeader("ETag", tag)
            .async(explained(kv::get)),
        EntityTags.checkedBy(keyed(Route.put(path, "putValue", "Set the value of a key.")))
            .accepts(byte[].class)
            .returns(Written.class)
            .returnsHeader("ETag", tag)
            .async(explained(request -> writing(invoker, request).put(request))),
        keyed(Route.delete(path, "deleteValue", "Remove a key."))
            .header(IF_MATCH, "ETags of which it must have one, or * if it must have any value.")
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
            .exceptionally(failure -> {
              throw failure.getCause() instanceof ServiceException refused
                  ? ServiceProblems.of(refused)
                  : new CompletionException(
                      Objects.requireNonNullElse(failure.getCause(), failure));
            });
  }

  private CompletableFuture<Response> get(Request request) {
    byte[] key = key(request);
    return store
        .getAsync(key)
        .thenCompose(found -> {
          KeyValueStore.Entry entry =
              found.orElseThrow(
                  () -> Problem.notExecuted(404, "no-such-key", "The key has no value."));
          return requireNotDiscarded(request, key, entry.version())
              .thenApply(kept -> EntityTags.read(request, entry.version(), entry.value()));
        });
  }

  /** If-Match that refuses this version may come from a discarded history. The service knows. */
  private CompletableFuture<Void> requireNotDiscarded(Request request, byte[] key, long version) {
    String match = request.header(IF_MATCH).orElse("");
    List<Long> named =
        ANY_TAG
            .matcher(match)
            .results()
            .map(each -> TAG.matcher(each.group()))
            .filter(Matcher::matches)
            .map(tag -> Long.valueOf(tag.group(1)))
            .filter(each -> each > 0)
            .toList();
    boolean hasOnlyTags = ANY_TAG.matcher(match).replaceAll("").matches("[\\s,]*");
    return hasOnlyTags && !named.isEmpty() && !named.contains(version)
        ? store.requireNotDiscardedAsync(key, named)
        : completedFuture(null);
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
    CompletableFuture<Long> written =
        request.header(IF_MATCH).or(() -> request.header(IF_NONE_MATCH)).isPresent()
            ? conditionally(request, key, swap)
            : store.putAsync(key, value);
    return written.thenApply(
        version -> Response.json(new Written(version)).withHeader("ETag", EntityTags.of(version)));
  }

  private CompletableFuture<Response> delete(Request request) {
    byte[] key = key(request);
    return request
        .header(IF_MATCH)
        .map(match ->
            conditionally(request, key, expected -> store.compareAndDeleteAsync(key, expected))
                .thenApply(version -> true))
        .orElseGet(() -> store.deleteAsync(key))
        .thenApply(deleted -> Response.json(new Deleted(deleted)));
  }

  /** A condition that names one state needs no read. */
  private CompletableFuture<Long> conditionally(
      Request request,
      byte[] key,
      Function<Expectation, CompletableFuture<KeyValueStore.Outcome>> swap) {
    LongPredicate allowed = EntityTags.allowed(request);
    Optional<String> match = request.header(IF_MATCH);
    Optional<String> noneMatch = request.header(IF_NONE_MATCH);
    Matcher tag = TAG.matcher(match.orElse(""));
    if (tag.matches() && noneMatch.isEmpty()) {
      return swap.apply(Expectation.version(Long.parseLong(tag.group(1))))
          .thenApply(KvRoutes::version);
    } else if (match.isEmpty() && noneMatch.orElse("").equals("*")) {
      return swap.apply(Expectation.absent()).thenApply(KvRoutes::version);
    }
    LongFunction<CompletableFuture<Long>> refuse =
        version ->
            requireNotDiscarded(request, key, version)
                .thenCompose(kept -> failedFuture(unmet(version)));
    return store
        .getAsync(key)
        .thenApply(found -> found.map(KeyValueStore.Entry::version).orElse(0L))
        .thenCompose(version -> ifAllowed(allowed, version, swap, refuse, MOST_TRIES));
  }

  /** The service can expect only one state, so this expects the last version that it has seen. */
  private static CompletableFuture<Long> ifAllowed(
      LongPredicate allowed,
      long version,
      Function<Expectation, CompletableFuture<KeyValueStore.Outcome>> swap,
      LongFunction<CompletableFuture<Long>> refuse,
      int tries) {
    if (!allowed.test(version)) {
      return refuse.apply(version);
    } else if (tries == 0) {
      throw Problem.notExecuted(429, "busy", "Other calls keep changing the key.");
    }
    return swap.apply(version == 0 ? Expectation.absent() : Expectation.version(version))
        .thenCompose(outcome ->
            outcome.done()
                ? completedFuture(outcome.version())
                : ifAllowed(allowed, outcome.version(), swap, refuse, tries - 1));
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
        .thenApply(page ->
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
}
