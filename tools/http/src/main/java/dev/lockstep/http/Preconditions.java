package dev.lockstep.http;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Refuses a conditional request unless its route describes the header, and so honors it. */
@NullMarked
final class Preconditions {
  private static final List<String> HEADERS =
      List.of(
          "If-Match",
          "If-None-Match",
          "If-Unmodified-Since",
          "If-Modified-Since",
          "If-Range",
          "If");

  /** The whole response is a correct answer to a GET with these (RFC 9110, 13.1.3 and 13.1.5). */
  private static final List<String> OF_CACHES = List.of("If-Modified-Since", "If-Range");

  private Preconditions() {}

  static void check(Route route, Predicate<String> isSent) {
    for (String header : HEADERS) {
      if (isSent.test(header)
          && !(route.spec.method.equals("GET") && OF_CACHES.contains(header))
          && route.spec.parameters.stream()
              .noneMatch(
                  each -> each.place().equals("header") && each.name().equalsIgnoreCase(header))) {
        throw Problem.notExecuted(
            400, "unsupported-precondition", "This route cannot check " + header + ".");
      }
    }
  }
}
