package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Invoker;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a caller sent. Each method throws a {@link Problem} with status 400 for malformed input. */
@NullMarked
public final class Request {
  private final Map<String, String> variables;
  private final Map<String, String> query;
  private final Map<String, String> headers;
  private final byte[] body;
  private final @Nullable User user;
  private final @Nullable KeyedRequest keyed;

  Request(
      Map<String, String> variables,
      Map<String, String> query,
      Map<String, String> headers,
      byte[] body,
      @Nullable User user,
      @Nullable KeyedRequest keyed) {
    this.user = user;
    this.keyed = keyed;
    this.variables = variables;
    this.query = query;
    this.headers = headers;
    this.body = body;
  }

  Request with(KeyedRequest key) {
    return new Request(variables, query, headers, body, user, key);
  }

  /** Who sent it. Empty for a caller with one of the server's own tokens. */
  public Optional<User> user() {
    return Optional.ofNullable(user);
  }

  /**
   * The invoker for this request's calls, with which the group itself keeps the request's {@code
   * Idempotency-Key}, and the service learns its user. Make the calls one after the other, and
   * choose them by the request and the earlier results alone. Without it, only this process
   * remembers the key.
   */
  public Invoker calls(Invoker group) {
    Invoker own = user == null ? group : group.onBehalfOf(user.subject());
    return keyed != null && own.keepsIdempotencyKeys() ? keyed.through(own) : own;
  }

  Problem explain(Problem problem) {
    return keyed != null && keyed.isKeptInGroup() && problem.isUnavailable()
        ? problem.ofKeyedRequest()
        : problem;
  }

  /** Splits a query string, and refuses parameters that the route does not have. */
  static Map<String, String> parseQuery(@Nullable String text, Route route) {
    Map<String, String> query = new HashMap<>();
    for (String pair : text == null || text.isEmpty() ? new String[0] : text.split("&")) {
      String[] parts = pair.split("=", 2);
      String name = parts[0];
      if (route.spec.parameters.stream()
          .noneMatch(each -> each.place().equals("query") && each.name().equals(name))) {
        throw Problem.badRequest("This route has no query parameter '" + name + "'.");
      } else if (query.put(name, parts.length == 1 ? "" : parts[1].replace('+', ' ')) != null) {
        throw Problem.badRequest("The query parameter '" + name + "' is given twice.");
      }
    }
    return query;
  }

  /** A variable of the path, as text. */
  public String path(String name) {
    return text(name, pathBytes(name));
  }

  /** A variable of the path. Percent-encoding can give it any bytes. */
  public byte[] pathBytes(String name) {
    return decode(Objects.requireNonNull(variables.get(name), name));
  }

  /** A variable of the path that is a number from 0. */
  public long pathNumber(String name) {
    return number(name, path(name), 0, Long.MAX_VALUE);
  }

  public Optional<String> query(String name) {
    return queryBytes(name).map(bytes -> text(name, bytes));
  }

  public Optional<byte[]> queryBytes(String name) {
    return Optional.ofNullable(query.get(name)).map(Request::decode);
  }

  /** A query parameter from {@code least} to {@code most}. */
  public Optional<Long> queryNumber(String name, long least, long most) {
    return query(name).map(text -> number(name, text, least, most));
  }

  /** A header that the route describes. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  public byte[] body() {
    return body;
  }

  /** The body as a record whose required components are all there. */
  public <T> T json(Class<T> type) {
    return JsonBodies.read(body, type);
  }

  private static String text(String name, byte[] bytes) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw Problem.badRequest("'" + name + "' must be text in UTF-8.");
    }
  }

  private static long number(String name, String text, long least, long most) {
    long value = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    if (value < least || value > most) {
      throw Problem.badRequest(
          "'%s' must be a whole number from %d%s."
              .formatted(name, least, most == Long.MAX_VALUE ? "" : " to " + most));
    }
    return value;
  }

  /** The request line arrives as ISO 8859-1, so each character is one byte. */
  private static byte[] decode(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) != '%') {
        out.write(text.charAt(at));
      } else if (at + 2 < text.length()
          && HexFormat.isHexDigit(text.charAt(at + 1))
          && HexFormat.isHexDigit(text.charAt(at + 2))) {
        out.write(HexFormat.fromHexDigits(text, at + 1, at + 3));
        at += 2;
      } else {
        throw Problem.badRequest(
            "A % in the URL lacks its two hexadecimal digits; write %25 for a percent sign.");
      }
    }
    return out.toByteArray();
  }
}
