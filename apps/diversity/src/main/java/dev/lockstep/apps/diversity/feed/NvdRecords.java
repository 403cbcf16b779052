package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Value;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

  private NvdRecords() {}

  static String cveId(Value value) {
    return value.text(CVE, "an id like CVE-2024-1086").toUpperCase(Locale.ROOT);
  }

  /** Adds a record to the catalog, and returns the day on which it was published. */
  static LocalDate read(Value cve, Catalog catalog) {
    String id = cveId(cve.get("id"));
    LocalDate published = cve.get("published").date();
    if (cve.get("vulnStatus").optional(Value::text).orElse("").equals("Rejected")) {
      return published;
    }
    Flaw flaw = catalog.flaw(id);
    flaw.publishedOn(published);
    METRICS.forEach(
        (key, source) -> {
          for (Value metric : cve.get("metrics").get(key).list()) {
            double score = metric.get("cvssData").get("baseScore").number(0, 10);
            flaw.add(new Rating(source, score, published));
          }
        });
    for (Value configuration : cve.get("configurations").list()) {
      for (Value node : configuration.get("nodes").list()) {
        for (Value match : node.get("cpeMatch").list()) {
          if (match.get("vulnerable").flag()) {
            match(match, flaw, published, catalog);
          }
        }
      }
    }
    return published;
  }

  private static void match(Value match, Flaw flaw, LocalDate published, Catalog catalog) {
    List<String> name = fields(match.get("criteria"));
    String product = (name.get(3) + ":" + name.get(4)).toLowerCase(Locale.ROOT);
    for (Part.CpeProduct part : catalog.versionsOf(product)) {
      String version = part.version();
      if (version == null || Versions.overlap(version, name.get(5), match)) {
        catalog.match(part, published, Report.Fix.UNKNOWN).forEach(flaw::add);
      }
    }
  }

  /** The fields of a CPE name up to its version, without their escapes. */
  private static List<String> fields(Value criteria) {
    String text = criteria.text();
    List<String> fields = new ArrayList<>();
    int start = 0;
    int i = 0;
    while (i < text.length() && fields.size() < 6) {
      if (text.charAt(i) == ':') {
        fields.add(text.substring(start, i).replace("\\", ""));
        start = i + 1;
      }
      i += text.charAt(i) == '\\' ? 2 : 1;
    }
    if (fields.size() < 6 || !text.startsWith("cpe:2.3:")) {
      throw criteria.mustBe("a CPE 2.3 name");
    }
    return fields;
  }
}
