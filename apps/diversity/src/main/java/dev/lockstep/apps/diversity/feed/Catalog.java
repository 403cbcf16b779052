package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.InvalidValue;
import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Pool;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** The flaws read so far, and an index from the names in the feeds to the parts of the pool. */
@NullMarked
final class Catalog {
  private static final int MAX_FLAWS = 1_000_000;

  private final Map<String, Flaw> flaws = new HashMap<>();
  private final Map<Part, List<Image>> users = new LinkedHashMap<>();
  private final Map<String, List<Part.CpeProduct>> products = new HashMap<>();
  private final Set<String> ecosystems = new TreeSet<>();
  private final Set<Part> common;
  private final Set<Part> matched = new HashSet<>();

  Catalog(Pool pool) {
    common = pool.commonParts();
    for (Image image : pool.images()) {
      for (Part part : image.parts()) {
        users.computeIfAbsent(part, key -> new ArrayList<>()).add(image);
      }
    }
    for (Part part : users.keySet()) {
      if (part instanceof Part.CpeProduct cpe) {
        products.computeIfAbsent(cpe.product(), key -> new ArrayList<>()).add(cpe);
      } else if (part instanceof Part.OsvPackage osv) {
        ecosystems.add(osv.ecosystem());
      }
    }
  }

  Flaw flaw(String id) {
    Flaw flaw = flaws.computeIfAbsent(id, Flaw::new);
    if (flaws.size() > MAX_FLAWS) {
      throw new InvalidValue("the feeds have more than " + MAX_FLAWS + " vulnerabilities");
    }
    return flaw;
  }

  /** The OSV ecosystems that the pool names. */
  Set<String> ecosystems() {
    return ecosystems;
  }

  boolean hasProducts() {
    return !products.isEmpty();
  }

  List<Part.CpeProduct> versionsOf(String product) {
    return products.getOrDefault(product, List.of());
  }

  /** Returns a report for each image that has the part, and remembers that the part matched. */
  List<Report> match(Part part, LocalDate published, Report.Fix fix) {
    List<Image> images = users.get(part);
    if (images == null) {
      return List.of();
    }
    matched.add(part);
    List<Report> reports = new ArrayList<>();
    for (Image image : images) {
      reports.add(new Report(image.index(), common.contains(part), published, fix));
    }
    return reports;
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
