package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.InvalidValue;
import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Pool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What the feeds say about the images of a pool.
 *
 * @param flaws sorted by id
 * @param warnings reasons why a risk may be too low
 * @param skipped the number of records and entries that could not be read
 */
@NullMarked
public record Feeds(List<Flaw> flaws, List<String> warnings, int skipped) {
  private static final int SHOWN = 5;

  /**
   * Reads all feed files below a folder.
   *
   * @param day the feeds must be current on this day
   * @param today dates after this one are wrong
   * @param progress is told the file of each record
   * @throws IOException if a feed is broken, stale or missing, or an image matches no record
   */
  public static Feeds read(
      Path folder,
      Pool pool,
      LocalDate day,
      LocalDate today,
      int maxAgeDays,
      Consumer<Path> progress)
      throws IOException {
    Catalog catalog = new Catalog(pool);
    OddRecords odd = new OddRecords();
    OsvRecords osv = new OsvRecords(catalog, odd, today);
    Coverage coverage = new Coverage(day, maxAgeDays);
    List<String> ignored = new ArrayList<>();
    for (Path path : FeedFiles.find(folder, ignored::add)) {
      FeedFile file = new FeedFile(path, catalog, osv, odd, today, progress);
      FeedFiles.read(path, file, ignored::add);
      file.requireRecords();
      coverage.add(file);
    }
    coverage.check(folder, catalog);

    List<String> warnings = new ArrayList<>(odd.warnings());
    for (Image image : pool.images()) {
      List<Part> unmatched =
          image.parts().stream().filter(part -> !catalog.isMatched(part)).toList();
      if (unmatched.size() == image.parts().size()) {
        throw new FeedException(
            "%s: no record in %s matches the image %s, so its risk is unknown. Check the names of its parts: %s"
                .formatted(pool.file(), folder, image.id(), some(unmatched)));
      } else if (!unmatched.isEmpty()) {
        warnings.add("no record matches these parts of " + image.id() + ": " + some(unmatched));
      }
    }
    if (!ignored.isEmpty()) {
      Collections.sort(ignored);
      warnings.add("these files are not JSON or zip, and were not read: " + some(ignored));
    }
    if (osv.withoutPackages() > 0) {
      warnings.add("OSV records that name nothing as affected: " + osv.withoutPackages());
    }
    if (catalog.recordsWithoutProduct() > 0 && !catalog.products().isEmpty()) {
      warnings.add("NVD records that name no product: " + catalog.recordsWithoutProduct());
    }
    coverage.warning().ifPresent(warnings::add);
    if (!coverage.hasKev()) {
      warnings.add(folder + " has no KEV catalog, so no flaw counts as exploited");
    }
    List<Flaw> flaws = catalog.relevant();
    flaws.forEach(Flaw::dateFixes);
    return new Feeds(flaws, warnings, odd.skipped());
  }

  private static String some(List<?> all) {
    return all.stream()
            .limit(SHOWN)
            .map(each -> InvalidValue.printable(each.toString()))
            .collect(Collectors.joining(", "))
        + (all.size() > SHOWN ? " and " + (all.size() - SHOWN) + " more" : "");
  }
}
