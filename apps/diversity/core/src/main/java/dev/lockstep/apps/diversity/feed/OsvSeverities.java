package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Value;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import us.springett.cvss.Cvss;

/** Reads the CVSS vectors of an OSV record, and the priorities of its distribution. */
@NullMarked
final class OsvSeverities {
  /** The prefix and the base metrics. The library would count later metrics into the score. */
  private static final int CVSS_4_BASE_FIELDS = 12;

  private OsvSeverities() {}

  /** Whether Ubuntu's priority is negligible, or Debian's urgency is unimportant. */
  static boolean isNegligible(Value advisory, Value affected, OsvEntry entry) {
    Value specific = affected.get("ecosystem_specific");
    if (!entry.isWithin("ubuntu")) {
      return specific.get("urgency").is("unimportant");
    }
    // The priority of a package outranks that of the record.
    return Stream.of(
            ubuntuPriorities(affected),
            Stream.of(specific.get("ubuntu_priority")),
            ubuntuPriorities(advisory))
        .flatMap(each -> each)
        .filter(Value::isPresent)
        .findFirst()
        .filter(priority -> priority.is("negligible"))
        .isPresent();
  }

  private static Stream<Value> ubuntuPriorities(Value parent) {
    return parent.get("severity").list().stream()
        .filter(severity -> severity.get("type").is("Ubuntu"))
        .map(severity -> severity.get("score"));
  }

  static Optional<Rating> rating(Value severity, boolean ofSeveral, LocalDate published) {
    if (!List.of("CVSS_V2", "CVSS_V3", "CVSS_V4").contains(severity.get("type").text())) {
      return Optional.empty(); // a distribution's own priority
    }
    String vector = severity.get("score").text();
    Rating.Source source = Rating.Source.CVSS_2;
    if (vector.startsWith("CVSS:3.")) {
      source = vector.startsWith("CVSS:3.0") ? Rating.Source.CVSS_3_0 : Rating.Source.CVSS_3_1;
    } else if (vector.startsWith("CVSS:4.")) {
      source = Rating.Source.CVSS_4_0;
      vector =
          Arrays.stream(vector.split("/", -1))
              .limit(CVSS_4_BASE_FIELDS)
              .collect(Collectors.joining("/"));
    }
    try {
      double score = Cvss.fromVector(vector).calculateScore().getBaseScore();
      return Optional.of(new Rating(ofSeveral ? Rating.Source.ADVISORY : source, score, published));
    } catch (RuntimeException e) { // the library throws several kinds for malformed vectors
      throw severity.get("score").mustBe("a CVSS vector");
    }
  }
}
