package dev.lockstep.http;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a conditional request unless its route describes the header, and so honors it. Conditions
 * on dates and ranges are ignored, because no resource has either (RFC 9110, 13.1.3 to 13.1.5).
 */
@NullMarked
final class Preconditions {
  private static final List<String> HEADERS =
      List.of(EntityTags.IF_MATCH, EntityTags.IF_NONE_MATCH, "If");

  private Preconditions() {}

  static void check(Route route, Predicate<String> isSent) {
    for (String header : HEADERS) {
      if (isSent.test(header)
          && route.spec.parameters.stream()
              .noneMatch(
                  each -> each.place().equals("header") && each.name().equalsIgnoreCase(header))) {
        throw Problem.notExecuted(
            400, "unsupported-precondition", "This route cannot check " + header + ".");
      }
    }
  }
}
