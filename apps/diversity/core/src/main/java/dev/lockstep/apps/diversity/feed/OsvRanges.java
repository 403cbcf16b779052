package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.feed.Report.Match;
import dev.lockstep.apps.diversity.pool.Value;
import dev.lockstep.apps.diversity.version.VersionOrder;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Evaluates the versions of one entry in the list {@code affected} of an OSV record. */
@NullMarked
final class OsvRanges {
  /** As the start of a range, it precedes every version. */
  private static final String FIRST = "0";

  private OsvRanges() {}

  /** A fix is released if every range of affected versions ends in a fixed one. */
  static Fix fix(Value affected, LocalDate latest) {
    List<String> versions = new ArrayList<>();
    for (Value range : affected.get("ranges").list()) {
      List<String> fixed = events(range, "fixed");
      if (fixed.size() < Math.max(1, events(range, "introduced").size())) {
        return Fix.NONE;
      }
      versions.addAll(fixed);
    }
    return versions.isEmpty()
        ? Fix.NONE
        : new Fix(Fix.Kind.RELEASED, String.join(" ", versions).intern(), latest);
  }

  static Match match(Value affected, String version, VersionOrder order) {
    if (affected.get("versions").list().stream().map(Value::text).anyMatch(version::equals)) {
      return Match.AFFECTED;
    }
    List<Match> ranges =
        affected.get("ranges").list().stream()
            .filter(range -> !range.get("type").optional(Value::text).orElse("").equals("GIT"))
            .map(range -> matchRange(range, version, order))
            .toList();
    return Stream.of(Match.AFFECTED, Match.UNDECIDED, Match.FIXED, Match.UNRELATED)
        .filter(ranges::contains)
        .findFirst()
        .orElse(Match.UNDECIDED);
  }

  /** The events may come in any order. */
  private static Match matchRange(Value range, String version, VersionOrder order) {
    List<String> starts = events(range, "introduced");
    List<String> fixed = events(range, "fixed");
    List<String> last = events(range, "last_affected");
    if (starts.isEmpty()
        || !Stream.of(starts, fixed, last).flatMap(List::stream).allMatch(order::isValid)) {
      return Match.UNDECIDED;
    }
    Match match = Match.UNRELATED;
    for (String start : starts) {
      boolean isFirst = start.equals(FIRST);
      if (!isFirst && order.compare(start, version) > 0) {
        continue;
      }
      boolean hasEnded =
          fixed.stream()
                  .filter(end -> isFirst || order.compare(start, end) < 0)
                  .anyMatch(end -> order.compare(end, version) <= 0)
              || last.stream()
                  .filter(end -> isFirst || order.compare(start, end) <= 0)
                  .anyMatch(end -> order.compare(end, version) < 0);
      if (!hasEnded) {
        return Match.AFFECTED;
      }
      match = Match.FIXED;
    }
    // Not every feed writes rpm's epoch, without which any fix would look older than the package.
    boolean mayOmitEpoch =
        order == VersionOrder.RPM
            && version.contains(":")
            && Stream.concat(fixed.stream(), last.stream()).noneMatch(end -> end.contains(":"));
    return mayOmitEpoch
            && matchRange(range, version.substring(version.indexOf(':') + 1), order)
                == Match.AFFECTED
        ? Match.UNDECIDED
        : match;
  }

  private static List<String> events(Value range, String kind) {
    return range.get("events").list().stream()
        .flatMap(event -> event.get(kind).optional(Value::text).stream())
        .toList();
  }
}
