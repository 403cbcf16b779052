package dev.lockstep.http;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One operation with its OpenAPI description. JSON bodies are records of strings, numbers,
 * booleans, byte arrays (base64), lists and other such records.
 *
 * <pre>{@code
 * Route.post("/v1/tally/{name}", "add", "Add to a tally.")
 *     .path("name", "The tally.")
 *     .accepts(Addition.class)
 *     .returns(Sum.class)
 *     .async(call -> tally.add(call.path("name"), call.json(Addition.class)).thenApply(Response::json));
 * }</pre>
 *
 * <p>A handler fails with a {@link Problem}, or with the client's {@link
 * dev.lockstep.api.InvocationException}.
 */
@NullMarked
public final class Route {
  static final String JSON = "application/json";
  static final String EVENTS = "text/event-stream";
  static final String BYTES = "application/octet-stream";

  record Parameter(String name, String place, Class<?> type, String description) {}

  /** The type is a record, {@code String} or {@code byte[]}, unless a schema is given. */
  record Content(String mediaType, Class<?> type, @Nullable String schema) {
    Content(String mediaType, Class<?> type) {
      this(mediaType, type, null);
    }
  }

  /**
   * Routes under one path that are known only at run time. They take the parameters of the route
   * that stands for them.
   */
  public interface Family {
    /** Those to describe. */
    CompletableFuture<List<Route>> all();

    /** The one for a request. Fails with a {@link Problem} if there is none. */
    CompletableFuture<Route> select(Request request);
  }

  final Builder spec;
  final boolean blocks;
  final Function<Request, CompletableFuture<Response>> handler;
  private final String[] segments;

  private Route(
      Builder spec, boolean blocks, Function<Request, CompletableFuture<Response>> handler) {
    this.spec = spec;
    this.blocks = blocks;
    this.handler = handler;
    segments = spec.path.split("/", -1);
  }

  /** Begins a route that changes nothing. The name becomes a method of generated clients. */
  public static Builder get(String path, String name, String summary) {
    return new Builder("GET", path, name, summary).readOnly();
  }

  public static Builder put(String path, String name, String summary) {
    return new Builder("PUT", path, name, summary);
  }

  public static Builder post(String path, String name, String summary) {
    return new Builder("POST", path, name, summary);
  }

  public static Builder delete(String path, String name, String summary) {
    return new Builder("DELETE", path, name, summary);
  }

  /** The name of the operation. */
  public String name() {
    return spec.name;
  }

  /** Whether it answers with server-sent events. */
  boolean isStream() {
    return spec.reply != null && spec.reply.mediaType().equals(EVENTS);
  }

  /** Whether its handler gets this header, and so honors it. */
  boolean describes(String header) {
    return spec.parameters.stream()
        .anyMatch(each -> each.place().equals("header") && each.name().equalsIgnoreCase(header));
  }

  /** The path's variables, still percent-encoded; null if the path is not this route's. */
  @Nullable Map<String, String> match(String[] given) {
    if (given.length < segments.length || (given.length > segments.length && !spec.takesRest)) {
      return null;
    }
    Map<String, String> variables = new HashMap<>();
    for (int i = 0; i < segments.length; i++) {
      if (segments[i].startsWith("{")) {
        int end = i == segments.length - 1 ? given.length : i + 1;
        variables.put(
            segments[i].substring(1, segments[i].length() - 1),
            String.join("/", Arrays.copyOfRange(given, i, end)));
      } else if (!segments[i].equals(given[i])) {
        return null;
      }
    }
    return variables;
  }

  /** The description of a route. Its last call is {@link #async} or {@link #blocking}. */
  public static final class Builder {
    final String method;
    final String path;
    final String name;
    final String summary;
    final List<Parameter> parameters = new ArrayList<>();
    final Map<String, String> replyHeaders = new LinkedHashMap<>();
    @Nullable Content body;
    @Nullable Content reply;
    @Nullable Family family;
    @Nullable BiFunction<Request, String, byte[]> keyedBy;
    @Nullable UnaryOperator<byte[]> keyedHash;
    boolean isReadOnly;
    boolean isOpen;
    boolean isProbe;
    boolean takesRest;

    private Builder(String method, String path, String name, String summary) {
      this.method = method;
      this.path = path;
      this.name = name;
      this.summary = summary;
    }

    /** Describes a variable of the path. */
    public Builder path(String variable, String description) {
      parameters.add(new Parameter(variable, "path", String.class, description));
      return this;
    }

    /** Describes the last variable of the path, which may contain slashes. */
    public Builder restOfPath(String variable, String description) {
      takesRest = true;
      return path(variable, description);
    }

    /** Describes an optional query parameter. Requests with other ones are refused. */
    public Builder query(String parameter, Class<?> type, String description) {
      parameters.add(new Parameter(parameter, "query", type, description));
      return this;
    }

    /** Describes an optional header of the request. */
    public Builder header(String header, String description) {
      parameters.add(new Parameter(header, "header", String.class, description));
      return this;
    }

    /** The body is this record as JSON, or for {@code byte[]} any bytes of any content type. */
    public Builder accepts(Class<?> type) {
      body = content(type);
      return this;
    }

    /** The reply is this record as JSON, or {@code byte[]}. Without this call it is empty. */
    public Builder returns(Class<?> type) {
      reply = content(type);
      return this;
    }

    /** The body is JSON by this OpenAPI schema, which the handler checks. */
    public Builder acceptsJson(String schema) {
      body = new Content(JSON, Object.class, schema);
      return this;
    }

    /** The reply is JSON by this OpenAPI schema. */
    public Builder returnsJson(String schema) {
      reply = new Content(JSON, Object.class, schema);
      return this;
    }

    /** The reply is text of this media type. */
    public Builder returnsText(String mediaType) {
      reply = new Content(mediaType, String.class);
      return this;
    }

    /** Describes a header of the reply. */
    public Builder returnsHeader(String header, String description) {
      replyHeaders.put(header, description);
      return this;
    }

    /** The call changes nothing, so it can be repeated after any failure. */
    public Builder readOnly() {
      isReadOnly = true;
      return this;
    }

    /**
     * What must be equal in requests with one {@code Idempotency-Key}, in place of their URL,
     * headers and body. If it is the route's only command, a Java client can repeat that too.
     */
    public Builder keyedBy(Function<Request, byte[]> meaning) {
      return keyedBy((request, key) -> meaning.apply(request));
    }

    /** The same for a meaning that depends on the key. */
    public Builder keyedBy(BiFunction<Request, String, byte[]> meaning) {
      keyedBy = meaning;
      return this;
    }

    /**
     * The request holds something that the replicas must not learn. With an {@code Idempotency-Key}
     * they would get plain hashes of it and of that key, against which they could test guesses.
     *
     * @param keyedHash a hash under a key that the replicas lack and all gateways of one identity
     *     share, such as {@code ServiceProxy::keyedHash}
     */
    public Builder confidential(UnaryOperator<byte[]> keyedHash) {
      this.keyedHash = keyedHash;
      return this;
    }

    /** The call needs no token. */
    public Builder open() {
      isOpen = true;
      return this;
    }

    /** It has a share of the server's limits to itself, so it answers during an overload. */
    public Builder probe() {
      isProbe = true;
      return this;
    }

    /** The handler runs on the server's only event loop, and must not block. */
    public Route async(Function<Request, CompletableFuture<Response>> handler) {
      return new Route(this, false, handler);
    }

    /** The handler runs on a worker thread. */
    public Route blocking(Function<Request, Response> handler) {
      return new Route(this, true, handler.andThen(CompletableFuture::completedFuture));
    }

    /** The route stands for these. */
    public Route family(Family members) {
      family = members;
      return async(request ->
          CompletableFuture.failedFuture(
              new IllegalStateException("a family is no member of another")));
    }

    private static Content content(Class<?> type) {
      return new Content(type == byte[].class ? BYTES : JSON, type);
    }
  }
}
