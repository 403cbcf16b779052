package dev.lockstep.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Preconditions on a resource whose entity tag is its version (RFC 9110, 13.1.1 and 13.1.2).
 * Version 0 stands for a resource without a value.
 */
@NullMarked
public final class EntityTags {
  public static final String IF_MATCH = "If-Match";
  public static final String IF_NONE_MATCH = "If-None-Match";

  private static final Pattern ELEMENT =
      Pattern.compile("\\G[\\s,]*+(\\*|(?:W/)?\"[^\"]*+\")\\s*+(?:,[\\s,]*+|$)");

  private EntityTags() {}

  public static String of(long version) {
    return "\"" + version + "\"";
  }

  /** Describes both headers, so that the route gets them. */
  public static Route.Builder checkedBy(Route.Builder route) {
    return route
        .header(IF_MATCH, "ETags of which it must have one, or * if it must have any value.")
        .header(IF_NONE_MATCH, "ETags that it must not have, or * if it must have no value.");
  }

  /** The versions that a write may replace. Throws a {@link Problem} for a malformed header. */
  public static LongPredicate allowed(Request request) {
    return required(request)
        .and(
            request
                .header(IF_NONE_MATCH)
                .map(header ->
                    matching(tags(header).orElseThrow(EntityTags::malformed), true).negate())
                .orElse(version -> true));
  }

  /** The answer to a read of this version: the value, or the status 304 or 412. */
  public static Response read(Request request, long version, byte[] value) {
    if (!required(request).test(version)) {
      throw Problem.notExecuted(
              412, "precondition-failed", "The value has version " + version + ".")
          .with(Map.of("version", version));
    }
    List<String> known = request.header(IF_NONE_MATCH).flatMap(EntityTags::tags).orElse(List.of());
    return (matching(known, true).test(version)
            ? Response.empty().withStatus(304)
            : Response.bytes(value))
        .withHeader("ETag", of(version));
  }

  private static LongPredicate required(Request request) {
    return request
        .header(IF_MATCH)
        .map(header -> matching(tags(header).orElseThrow(EntityTags::malformed), false))
        .orElse(version -> true);
  }

  private static LongPredicate matching(List<String> tags, boolean weakOnesCount) {
    return version ->
        version > 0
            && (tags.contains("*")
                || tags.contains(of(version))
                || (weakOnesCount && tags.contains("W/" + of(version))));
  }

  /** Empty if the header is malformed. A tag may contain commas. */
  private static Optional<List<String>> tags(String header) {
    List<String> tags = new ArrayList<>();
    int end = -1;
    for (Matcher next = ELEMENT.matcher(header); next.find(); end = next.end()) {
      tags.add(next.group(1));
    }
    return end == header.length() ? Optional.of(tags) : Optional.empty();
  }

  private static Problem malformed() {
    return Problem.badRequest("A precondition takes * or ETags with their quotes, such as \"12\".");
  }
}
