package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.feed.Fix;
import dev.lockstep.apps.diversity.feed.Flaw;
import dev.lockstep.apps.diversity.feed.Report;
import dev.lockstep.apps.diversity.pool.Image;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A flaw as it was known on one day. */
@NullMarked
public final class Finding {
  public static final double DEFAULT_CVSS = 5;
  private static final double AGING_PER_YEAR = 0.25;
  private static final double OLD = 0.75;
  private static final double PATCHED = 0.5;
  private static final double EXPLOITED = 1.25;

  private final Flaw flaw;
  private final List<Report> reports;
  private final boolean rated;
  private final double cvss;
  private final boolean exploited;
  private final double unpatchedScore;

  /** Sets of images, with one bit for each index. */
  private final long images;

  private final long patched;

  /** Uses only what was published before {@code cutoff}, and counts the age up to {@code day}. */
  Finding(Flaw flaw, LocalDate day, LocalDate cutoff) {
    this.flaw = flaw;
    reports = flaw.reports().stream().filter(each -> each.published().isBefore(cutoff)).toList();
    // A record about other software may raise the default, but must not lower a score.
    double foreign = flaw.foreignCvssBefore(cutoff);
    Optional<Double> rating =
        flaw.cvssBefore(cutoff)
            .or(() -> Optional.of(foreign).filter(score -> score >= DEFAULT_CVSS));
    rated = rating.isPresent();
    cvss = rating.orElse(DEFAULT_CVSS);
    exploited = flaw.isExploitedBefore(cutoff);
    long age = Math.max(0, ChronoUnit.DAYS.between(flaw.published(), day));
    unpatchedScore =
        cvss * Math.max(1 - AGING_PER_YEAR * age / 365, OLD) * (exploited ? EXPLOITED : 1);
    images = where(report -> !report.common());
    patched =
        where(report -> report.fix().kind() == Fix.Kind.RELEASED)
            & ~where(report -> report.fix().kind() == Fix.Kind.NONE);
  }

  private long where(Predicate<Report> condition) {
    long set = 0;
    for (Report report : reports) {
      set |= report.showsSharedCode() && condition.test(report) ? 1L << report.image() : 0;
    }
    return set;
  }

  static long bit(Image image) {
    return 1L << image.index();
  }

  public String id() {
    return flaw.id();
  }

  public boolean isExploited() {
    return exploited;
  }

  /** Whether a feed gives a CVSS score. */
  public boolean isRated() {
    return rated;
  }

  double cvss() {
    return cvss;
  }

  /** Its score on a replica on which it is open. */
  double unpatchedScore() {
    return unpatchedScore;
  }

  /** Whether it is or was in the software of any image. */
  boolean showsSharedCode() {
    return reports.stream().anyMatch(Report::showsSharedCode);
  }

  LocalDate published() {
    return flaw.published();
  }

  /** The images that have the flaw outside the parts that all images have. */
  long images() {
    return images;
  }

  /** Whether the image has or had the flaw, outside the parts that all images have. */
  public boolean isIn(Image image) {
    return (images & bit(image)) != 0;
  }

  /** Whether the flaw is in a part that all images have. */
  public boolean isCommon() {
    return reports.stream().anyMatch(Report::common);
  }

  /** The worst status in any part of that build of the image. */
  Report.Status statusIn(Image image, LocalDate built) {
    return reportsOn(image)
        .map(each -> each.statusIn(image, built))
        .max(Comparator.naturalOrder())
        .orElse(Report.Status.CLEAR);
  }

  /** Whether the distribution rates it negligible wherever that build may have it. */
  boolean isNegligibleIn(Image image, LocalDate built) {
    return reportsOn(image)
        .allMatch(each -> each.negligible() || !each.statusIn(image, built).isExposed());
  }

  private Stream<Report> reportsOn(Image image) {
    return reports.stream().filter(each -> each.image() == image.index());
  }

  /** The flaw counts as patched only if all of these images have a fix. */
  public double score(Collection<Image> among) {
    return score(among.stream().mapToLong(Finding::bit).reduce(0, (a, b) -> a | b));
  }

  double score(long among) {
    return unpatchedScore * ((among & ~patched) == 0 ? PATCHED : 1);
  }
}
