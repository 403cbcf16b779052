package dev.lockstep.apps.diversity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.diversity.feed.Feeds;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.pool.PoolFile;
import dev.lockstep.apps.diversity.risk.Assessment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes small pools and feeds. A single quote in any text becomes a double quote. */
final class Samples {
  static final LocalDate TODAY = LocalDate.parse("2024-07-01");
  static final String CRITICAL = "CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H"; // 9.8
  static final String MEDIUM = "CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:L/I:N/A:N"; // 5.3

  final Path folder;
  final Path feeds;
  Pool pool;

  Samples(Path folder) throws IOException {
    this.folder = folder;
    feeds = Files.createDirectories(folder.resolve("feeds"));
  }

  Pool pool(String yaml) throws IOException {
    pool = PoolFile.read(Files.writeString(folder.resolve("pool.yaml"), yaml), TODAY);
    return pool;
  }

  /** One image for each letter, named like its ecosystem. Each has one old flaw of its own. */
  void letters(String letters, String running, String settings) throws IOException {
    StringBuilder yaml = new StringBuilder(settings + "\nimages:\n");
    StringBuilder own = new StringBuilder();
    for (char letter : letters.toCharArray()) {
      yaml.append(
          "- {id: %1$s, built: 2024-01-01, family: %1$s, parts: [{ecosystem: %1$s}]}\n"
              .formatted(letter));
      own.append(osv("CVE-2020-" + (1000 + letter), "2020-01-01", MEDIUM, true, "" + letter));
    }
    yaml.append("replicas:\n");
    for (int i = 0; i < running.length(); i++) {
      yaml.append("- {id: %d, image: %s, built: 2024-01-01}\n".formatted(i, running.charAt(i)));
    }
    pool(yaml.toString());
    feed("own.jsonl", own.toString());
  }

  void editPool(String from, String to) throws IOException {
    String text = Files.readString(pool.file());
    assertThat(text).contains(from);
    pool(text.replace(from, to));
  }

  Path feed(String name, String text) throws IOException {
    return Files.writeString(feeds.resolve(name), text.replace('\'', '"'));
  }

  static String osv(String id, String published, String vector, boolean fixed, String... systems) {
    String affected =
        Stream.of(systems)
            .map(system ->
                "{'package':{'ecosystem':'%s','name':'lib'},'ranges':[{'events':[{'introduced':'0'}%s]}]}"
                    .formatted(system, fixed ? ",{'fixed':'2'}" : ""))
            .collect(Collectors.joining(","));
    String severity =
        vector.isEmpty()
            ? ""
            : "{'type':'CVSS_V%s','score':'%s'}"
                .formatted(vector.startsWith("CVSS:") ? vector.charAt(5) : '2', vector);
    return "{'id':'%s','published':'%sT08:00:00Z','modified':'%sT08:00:00Z','severity':[%s],'affected':[%s]}\n"
        .formatted(id, published, TODAY, severity, affected)
        .replace('\'', '"');
  }

  static String cve(String id, String published, String product, String version, String more) {
    return ("{'cve':{'id':'%s','published':'%sT10:00:00.000','metrics':{'cvssMetricV2':[{'cvssData':{'baseScore':4.0}}]},"
            + "'configurations':[{'nodes':[{'cpeMatch':[{'vulnerable':true,'criteria':'cpe:2.3:o:%s:%s:*:*:*:*:*:*:*'%s}]}]}]}}")
        .formatted(id, published, product, version, more);
  }

  static String nvd(int start, int total, String... cves) {
    return "{'resultsPerPage':%d,'startIndex':%d,'totalResults':%d,'timestamp':'%sT01:00:00.000','vulnerabilities':[%s]}"
        .formatted(cves.length, start, total, TODAY, String.join(",\n", cves));
  }

  static String kev(String id, String added) {
    return "{'dateReleased':'%sT01:00:00Z','count':1,'vulnerabilities':[{'cveID':'%s','dateAdded':'%s'}]}"
        .formatted(TODAY, id, added);
  }

  Feeds read() throws IOException {
    return Feeds.read(feeds, pool, TODAY, TODAY, 7, file -> {});
  }

  Assessment assess() throws IOException {
    return Assessment.current(TODAY, pool, read().flaws());
  }

  Image image(String id) {
    return pool.image(id).orElseThrow();
  }

  double risk(String a, String b) throws IOException {
    return assess().risk(image(a), image(b));
  }
}
