package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Pool;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The flaws read so far, and an index from the names in the feeds to the parts of the pool. */
@NullMarked
final class Catalog {
  private static final int MAX_FLAWS = 1_000_000;

  /**
   * A part of one image.
   *
   * @param image the image's index
   * @param common whether all images have the part
   */
  record Use(int image, Part part, boolean common) {
    Report report(LocalDate published, Fix fix, Report.Match match, boolean negligible) {
      return new Report(image, common, published, fix, match, negligible);
    }
  }

  private final Map<String, Flaw> flaws = new HashMap<>();
  private final Map<String, List<Use>> products = new TreeMap<>();

  /** The keys have no version. */
  private final Map<Part.OsvPackage, List<Use>> packages = new HashMap<>();

  private final Set<String> ecosystems = new TreeSet<>();
  private final Set<String> packageVersions = new HashSet<>();
  private final Set<Part> matched = new HashSet<>();
  private int recordsWithoutProduct;

  Catalog(Pool pool) {
    Set<Part> common = pool.commonParts();
    for (Image image : pool.images()) {
      for (Part part : image.parts()) {
        Use use = new Use(image.index(), part, common.contains(part));
        if (part instanceof Part.CpeProduct cpe) {
          products.computeIfAbsent(cpe.product(), key -> new ArrayList<>()).add(use);
        } else if (part instanceof Part.OsvPackage osv) {
          packages
              .computeIfAbsent(
                  new Part.OsvPackage(osv.ecosystem(), osv.name(), null), key -> new ArrayList<>())
              .add(use);
          ecosystems.add(osv.ecosystem());
          Optional.ofNullable(osv.version()).ifPresent(packageVersions::add);
        }
      }
    }
  }

  Flaw flaw(String id) {
    Flaw flaw = flaws.computeIfAbsent(id, Flaw::new);
    if (flaws.size() > MAX_FLAWS) {
      throw new LimitExceeded("the feeds have more than " + MAX_FLAWS + " vulnerabilities");
    }
    return flaw;
  }

  /** The OSV ecosystems that the pool names. */
  Set<String> ecosystems() {
    return ecosystems;
  }

  /** The CPE products that the pool names. */
  Set<String> products() {
    return products.keySet();
  }

  void noteRecordWithoutProduct() {
    recordsWithoutProduct++;
  }

  /** NVD records that may be about any software. */
  int recordsWithoutProduct() {
    return recordsWithoutProduct;
  }

  /** The versions that the pool states for any package. */
  Set<String> packageVersions() {
    return packageVersions;
  }

  List<Use> usesOf(String product) {
    return products.getOrDefault(product, List.of());
  }

  /** Includes the parts that stand for all packages of the ecosystem. */
  List<Use> usesOf(String ecosystem, String name) {
    return Stream.of(
            new Part.OsvPackage(ecosystem, name, null), new Part.OsvPackage(ecosystem, null, null))
        .flatMap(key -> packages.getOrDefault(key, List.of()).stream())
        .toList();
  }

  void noteMatch(Part part) {
    matched.add(part);
  }

  boolean isMatched(Part part) {
    return matched.contains(part);
  }

  /** The flaws in any image, sorted by id so that sums do not depend on the order of files. */
  List<Flaw> relevant() {
    return flaws.values().stream()
        .filter(flaw -> !flaw.reports().isEmpty())
        .sorted(Comparator.comparing(Flaw::id))
        .toList();
  }
}
