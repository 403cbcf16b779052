package dev.lockstep.network;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Why an HTTP server does not take a request: a header changes its meaning in a way that no server
 * of Lockstep implements. The body may not be framed as it seems, so close the connection.
 *
 * @param code names the problem for programs
 * @param detail a sentence for people
 */
@NullMarked
public record HttpRefusal(int status, String code, String detail) {
  /** The values of a header that leave the request as it is. */
  private record Rule(String header, Pattern harmless, int status, String code, String why) {
    Rule(String header, String harmless, int status, String code, String why) {
      this(header, Pattern.compile(harmless, Pattern.CASE_INSENSITIVE), status, code, why);
    }
  }

  private static final String NOTHING = "(?!)";
  private static final String UNSUPPORTED = "unsupported-header";
  private static final String WRONG_TYPE = "wrong-content-type";
  private static final String AS_IT_IS = "send the body as it is";

  private static final List<Rule> ALWAYS =
      List.of(
          new Rule("Transfer-Encoding", "chunked", 501, UNSUPPORTED, "only chunked is supported"),
          new Rule("Content-Encoding", "identity", 415, WRONG_TYPE, AS_IT_IS),
          new Rule("Content-Transfer-Encoding", "binary|[78]bit", 415, WRONG_TYPE, AS_IT_IS),
          new Rule("Expect", "100-continue", 417, UNSUPPORTED, "only 100-continue is supported"),
          part("Content-Range", NOTHING),
          part("X-Update-Range", NOTHING),
          part("Upload-Offset", NOTHING),
          part("Upload-Complete", "\\?1"),
          part("Upload-Incomplete", "\\?0"),
          method("X-HTTP-Method-Override"),
          method("X-HTTP-Method"),
          method("X-Method-Override"),
          condition("If-Match"),
          condition("If-None-Match"),
          condition("If-Unmodified-Since"),
          condition("If"));

  /** To a read these only allow a shorter answer, and status 200 says that it is whole. */
  private static final List<Rule> UNLESS_READ =
      List.of(part("Range", NOTHING), condition("If-Range"), condition("If-Modified-Since"));

  private static final Pattern OTHER_CHARSET =
      Pattern.compile(
          ";\\s*charset\\s*=\\s*+(?!\"?(utf-?8|us-ascii)\"?\\s*(;|$))", Pattern.CASE_INSENSITIVE);

  private static Rule part(String header, String harmless) {
    return new Rule(header, harmless, 400, UNSUPPORTED, "send the whole body in one request");
  }

  private static Rule method(String header) {
    return new Rule(header, NOTHING, 400, UNSUPPORTED, "use that method itself");
  }

  private static Rule condition(String header) {
    return new Rule(header, NOTHING, 400, "unsupported-precondition", "it would go unchecked");
  }

  /**
   * The refusal of a request, unless it is understood whole.
   *
   * @param headers the values of a header, in any case of its name. The route's own are left out
   * @param isText whether the route decodes the body as UTF-8
   */
  public static Optional<HttpRefusal> of(
      String method, Function<String, List<String>> headers, boolean isText) {
    Predicate<Rule> isBroken =
        rule -> {
          List<String> values = headers.apply(rule.header);
          return !values.isEmpty()
              && !rule.harmless.matcher(String.join(",", values).strip()).matches();
        };
    boolean isRead = method.equals("GET") || method.equals("HEAD");
    return ALWAYS.stream()
        .filter(isBroken)
        .findFirst()
        .or(() -> UNLESS_READ.stream().filter(rule -> !isRead && isBroken.test(rule)).findFirst())
        .map(rule ->
            new HttpRefusal(
                rule.status,
                rule.code,
                "This route cannot take that " + rule.header + " header: " + rule.why + "."))
        .or(() ->
            headers.apply("Content-Type").stream()
                .filter(type -> isText && OTHER_CHARSET.matcher(type).find())
                .findFirst()
                .map(type -> new HttpRefusal(415, WRONG_TYPE, "Send the body in UTF-8.")));
  }
}
