package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.feed.Flaw;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Pool;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The risks of a pool on one day. */
@NullMarked
public final class Assessment {
  private static final int FEW_FLAWS = 20;

  private final Pool pool;
  private final LocalDate day;
  private final List<Finding> findings;
  private final OpenFlaws open;
  private final double[][] risks;
  private final int[][] shared;

  private Assessment(Pool pool, List<Flaw> flaws, LocalDate day, LocalDate cutoff) {
    this.pool = pool;
    this.day = day;
    List<Finding> all =
        flaws.stream()
            .filter(flaw -> flaw.published().isBefore(cutoff))
            .map(flaw -> new Finding(flaw, day, cutoff))
            .toList();
    findings = all.stream().filter(Finding::showsSharedCode).toList();
    open = new OpenFlaws(pool, day, all);
    int size = pool.images().size();
    risks = new double[size][size];
    shared = new int[size][size];
    for (Finding finding : findings) {
      for (long rows = finding.images(); rows != 0; rows &= rows - 1) {
        for (long columns = finding.images(); columns != 0; columns &= columns - 1) {
          int a = Long.numberOfTrailingZeros(rows);
          int b = Long.numberOfTrailingZeros(columns);
          risks[a][b] += finding.score(1L << a | 1L << b);
          shared[a][b]++;
        }
      }
    }
  }

  /** Uses only the records that were published before that day. */
  public static Assessment on(LocalDate day, Pool pool, List<Flaw> flaws) {
    return new Assessment(pool, flaws, day, day);
  }

  /** Uses all records, including today's. */
  public static Assessment current(LocalDate today, Pool pool, List<Flaw> flaws) {
    return new Assessment(pool, flaws, today, LocalDate.MAX);
  }

  public Pool pool() {
    return pool;
  }

  public LocalDate day() {
    return day;
  }

  /** The flaws of any image, sorted by id. */
  public List<Finding> findings() {
    return findings;
  }

  /** The number of flaws that both images have. */
  public int shared(Image a, Image b) {
    return shared[a.index()][b.index()];
  }

  /** The number of the image's flaws, without those of the parts that all images have. */
  public int flaws(Image image) {
    return shared(image, image);
  }

  /** How many of these flaws have a CVE id. The others are advisories that name no CVE. */
  public int cves(Image image) {
    return (int)
        findings.stream().filter(each -> each.isIn(image) && each.id().startsWith("CVE-")).count();
  }

  /** The sum of the scores of the flaws that both images have. */
  public double risk(Image a, Image b) {
    return risks[a.index()][b.index()];
  }

  /** The sum over all pairs of replicas that run these images. */
  public double risk(List<Image> running) {
    double sum = 0;
    for (int i = 0; i < running.size(); i++) {
      for (int j = 0; j < i; j++) {
        sum += risk(running.get(i), running.get(j));
      }
    }
    return sum;
  }

  public OpenFlaws open() {
    return open;
  }

  /** The images that may be chosen. */
  public List<Image> supported() {
    return pool.images().stream().filter(image -> image.isSupportedOn(day)).toList();
  }

  /** Reasons to distrust the figures. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(open.warnings());
    List<String> few = new ArrayList<>();
    for (Image image : pool.images()) {
      if (!image.isSupportedOn(day)) {
        warnings.add(
            "support for %s ended on %s, so it is never chosen"
                .formatted(image.id(), image.supportedUntil()));
      }
      if (flaws(image) < FEW_FLAWS) {
        few.add(image.id() + " (" + flaws(image) + ")");
      }
    }
    if (!few.isEmpty()) {
      warnings.add(
          "images with fewer than %d reported flaws may look safer than they are: %s"
              .formatted(FEW_FLAWS, String.join(", ", few)));
    }
    long unrated = findings.stream().filter(finding -> !finding.isRated()).count();
    if (unrated > 0) {
      warnings.add(
          "%d of %d flaws have no CVSS score and count as %d; NVD's files have most scores"
              .formatted(unrated, findings.size(), (int) Finding.DEFAULT_CVSS));
    }
    return warnings;
  }
}
