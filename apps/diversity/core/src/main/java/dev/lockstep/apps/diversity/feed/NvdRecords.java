package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Value;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the {@code cve} objects of the NVD API 2.0 and of NVD's files in that format. */
@NullMarked
final class NvdRecords {
  static final Pattern CVE = Pattern.compile("(?i)CVE-\\d{4}-\\d{4,19}");

  private static final Map<String, Rating.Source> METRICS =
      Map.of(
          "cvssMetricV31", Rating.Source.CVSS_3_1,
          "cvssMetricV30", Rating.Source.CVSS_3_0,
          "cvssMetricV40", Rating.Source.CVSS_4_0,
          "cvssMetricV2", Rating.Source.CVSS_2);

  /** The prefix, and the fields from the part to the update. */
  private static final int CPE_FIELDS = 7;

  private final Catalog catalog;
  private final OddRecords odd;
  private final LocalDate today;

  NvdRecords(Catalog catalog, OddRecords odd, LocalDate today) {
    this.catalog = catalog;
    this.odd = odd;
    this.today = today;
  }

  static String cveId(Value value) {
    return value.text(CVE, "an id like CVE-2024-1086").toUpperCase(Locale.ROOT);
  }

  /** Adds a record to the catalog, and returns the day on which it was published. */
  LocalDate read(Value cve) {
    String id = cveId(cve.get("id"));
    LocalDate published = odd.orElse(cve.get("published")::date, today);
    if (cve.get("vulnStatus").is("Rejected")) {
      return published;
    }
    Flaw flaw = catalog.flaw(id);
    flaw.publishedOn(published);
    METRICS.forEach((key, source) -> {
      for (Value metric : odd.orElse(() -> cve.get("metrics").get(key).list(), List.<Value>of())) {
        odd.orElse(
                () -> Optional.of(metric.get("cvssData").get("baseScore").number(0, 10)),
                Optional.<Double>empty())
            .ifPresent(score -> flaw.add(new Rating(source, score, published)));
      }
    });
    List<Value> configurations = cve.get("configurations").list();
    if (configurations.isEmpty()) {
      readStatements(cve, flaw, published);
    }
    for (Value configuration : configurations) {
      for (Value node : configuration.get("nodes").list()) {
        for (Value match : node.get("cpeMatch").list()) {
          odd.orSkip(() -> match(match, flaw, published));
        }
      }
    }
    return published;
  }

  private void readStatements(Value cve, Flaw flaw, LocalDate published) {
    boolean namesProduct = false;
    for (Value source : cve.get("affected").list()) {
      for (Value entry : source.get("affectedData").list()) {
        VendorStatement statement = new VendorStatement(entry);
        namesProduct |= statement.namesAnything();
        for (String product : catalog.products()) {
          if (statement.names(product)) {
            report(product, statement::match, flaw, published);
          }
        }
      }
    }
    if (!namesProduct) {
      catalog.noteRecordWithoutProduct();
    }
  }

  private void match(Value cpeMatch, Flaw flaw, LocalDate published) {
    if (!odd.orElse(cpeMatch.get("vulnerable")::flag, true)) {
      return;
    }
    List<String> name = fields(cpeMatch.get("criteria"));
    String product = (name.get(3) + ":" + name.get(4)).toLowerCase(Locale.ROOT);
    report(product, own -> own.match(name.get(5), name.get(6), cpeMatch), flaw, published);
  }

  private void report(
      String product, Function<CpeMatches, Report.Match> judge, Flaw flaw, LocalDate published) {
    for (Catalog.Use use : catalog.usesOf(product)) {
      String version = use.part().version();
      Report.Match match =
          version == null
              ? Report.Match.VAGUE
              : odd.orElse(
                  () -> judge.apply(new CpeMatches(product, version)), Report.Match.UNDECIDED);
      if (match != Report.Match.UNRELATED) {
        catalog.noteMatch(use.part());
        flaw.add(use.report(published, Fix.UNTRACKED, match, false));
      }
    }
  }

  /** The fields of a CPE name up to its update, without their escapes. */
  private static List<String> fields(Value criteria) {
    String text = criteria.text();
    List<String> fields = new ArrayList<>();
    int start = 0;
    int i = 0;
    while (i < text.length() && fields.size() < CPE_FIELDS) {
      if (text.charAt(i) == ':') {
        fields.add(text.substring(start, i).replace("\\", ""));
        start = i + 1;
      }
      i += text.charAt(i) == '\\' ? 2 : 1;
    }
    if (fields.size() < CPE_FIELDS || !text.startsWith("cpe:2.3:")) {
      throw criteria.mustBe("a CPE 2.3 name");
    }
    return fields;
  }
}
