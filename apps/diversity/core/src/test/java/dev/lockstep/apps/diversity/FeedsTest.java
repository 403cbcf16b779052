package dev.lockstep.apps.diversity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.diversity.feed.Feeds;
import dev.lockstep.apps.diversity.feed.Report;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FeedsTest {
  private static final String SHARED =
      Samples.osv("CVE-2024-0001", "2024-07-01", Samples.CRITICAL, false, "A", "B");
  private static final String OTHER = Samples.osv("CVE-2024-0002", "2024-07-01", "", true, "A");

  private Samples samples;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    samples = new Samples(folder);
    samples.letters("AB", "", "");
  }

  private void assertRefused(String... parts) {
    assertThatThrownBy(samples::read)
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(parts);
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return bytes.toByteArray();
  }

  private static byte[] zip(String... texts) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      out.setLevel(0);
      for (int i = 0; i < texts.length; i++) {
        out.putNextEntry(new ZipEntry(i + ".json"));
        out.write(texts[i].getBytes(StandardCharsets.UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  private static Map<String, byte[]> containers() throws IOException {
    return Map.of(
        "x.jsonl", (OTHER + "\r\n" + SHARED).getBytes(StandardCharsets.UTF_8),
        "x.JSON", ("\ufeff[" + OTHER + "," + SHARED + "]").getBytes(StandardCharsets.UTF_8),
        "x.json", (OTHER + SHARED).getBytes(StandardCharsets.UTF_16),
        "x.jsonl.gz", gzip(OTHER + SHARED),
        "x.json.gz", SHARED.getBytes(StandardCharsets.UTF_8),
        "x.zip", zip(OTHER, SHARED));
  }

  @Test
  void everyContainerGivesTheSameRisk() throws IOException {
    for (Map.Entry<String, byte[]> each : containers().entrySet()) {
      Path file = Files.write(samples.feeds.resolve(each.getKey()), each.getValue());
      assertThat(samples.risk("A", "B")).as(each.getKey()).isEqualTo(9.8);
      Files.delete(file);
    }
  }

  @Test
  void aFileCutAtAnyByteIsRefusedByName() throws IOException {
    Map<String, byte[]> files =
        Map.of(
            "x.json", SHARED.strip().getBytes(StandardCharsets.UTF_8),
            "x.json.gz", gzip(OTHER + SHARED),
            "x.zip", zip(SHARED));
    for (Map.Entry<String, byte[]> each : files.entrySet()) {
      Path file = samples.feeds.resolve(each.getKey());
      for (int length = 0; length < each.getValue().length; length++) {
        Files.write(file, Arrays.copyOf(each.getValue(), length));
        assertRefused(each.getKey());
      }
      Files.delete(file);
    }
  }

  @Test
  void aChangedByteInAZipFileIsNoticed() throws IOException {
    String bytes = new String(zip(SHARED), StandardCharsets.ISO_8859_1);
    Files.writeString(
        samples.feeds.resolve("x.zip"),
        bytes.replace("\"B\"", "\"C\""),
        StandardCharsets.ISO_8859_1);
    assertRefused("x.zip!0.json", "checksum");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "severity" | "affected" | affected appears twice
          "severity": | "severity" | not valid JSON
          "id" | "CVE_Items" | format 1.1
          """)
  void aBrokenRecordIsRefusedWithItsPosition(String from, String to, String message)
      throws IOException {
    samples.feed("x.jsonl", OTHER + OTHER + SHARED.replace(from, to));
    assertRefused("x.jsonl, line 3, column ", message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "affected":[ | "affected":7,"x":[ | affected is 7 but must be a list
          "ecosystem":"B" | "ecosystem":null | affected[1].package.ecosystem is missing
          "published":"2024-07-01 | "published":"07/01/2024 | must be a date
          CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H | high | must be a CVSS vector
          "id" | "key" | id is missing
          CVE-2024-0001 | a\\u001b[2J | must be an id
          """)
  void anOddRecordGivesAWarningWithItsPosition(String from, String to, String message)
      throws IOException {
    samples.feed("x.jsonl", OTHER + OTHER + SHARED.replace(from, to));
    assertThat(samples.read().warnings().get(0)).contains("x.jsonl, line 3, column ", message);
  }

  @Test
  void progressIsReportedWithinAFile() throws IOException {
    samples.feed("x.jsonl", OTHER.repeat(3));
    List<Path> told = new ArrayList<>();
    Feeds.read(samples.feeds, samples.pool, Samples.TODAY, Samples.TODAY, 7, told::add);
    assertThat(told).filteredOn(file -> file.endsWith("x.jsonl")).hasSizeGreaterThan(2);
  }

  @Test
  void oddNvdAndKevEntriesStillCount() throws IOException {
    samples.editPool("parts: [", "parts: [{cpe: 'v:p'}, ");
    String cve = Samples.cve("CVE-2024-0009", "May", "v:p", "1", "").replace("4.0", "'high'");
    samples.feed("nvd.json", Samples.nvd(0, 2, "{'cve':7}", cve));
    samples.feed("kev.json", Samples.kev("CVE-2024-0009", ""));
    assertThat(samples.read().skipped()).isOne();
    assertThat(samples.assess().findings()).anyMatch(each -> each.isExploited() && !each.isRated());
  }

  @Test
  void anotherFormatOrManyUnreadableRecordsAreRefused() throws IOException {
    samples.feed("x.json", "{'name':'a package'}");
    assertRefused("x.json", "not an OSV record");
    samples.feed("x.json", SHARED.replace("\"affected\":[", "'affected':7,'x':[").repeat(101));
    assertRefused("x.json", "more than 100 entries");
  }

  @Test
  void oversizedRecordsAreRefused() throws IOException {
    samples.feed("x.json", "{'aliases':[" + "1,".repeat(500_001) + "1]}");
    assertRefused("x.json", "more than 500000 values");
    samples.feed("x.json", "{'details':" + "[".repeat(100_000));
    assertRefused("x.json", "nesting depth");
    Files.write(samples.feeds.resolve("x.json"), gzip("{\"details\":\"" + "x".repeat(65 << 20)));
    assertRefused("x.json", "larger than 64 MiB");
  }

  @Test
  void aTimeWithAnOffsetGivesTheDayInUtc() throws IOException {
    samples.feed(
        "x.json", SHARED.replaceFirst("2024-07-01T08:00:00Z", "2024-06-30T20:00:00-07:00"));
    assertThat(samples.risk("A", "B")).isEqualTo(9.8);
  }

  @Test
  void aRecordAboutOtherSoftwareNeverLowersAScore() throws IOException {
    String harmless = Samples.MEDIUM.replace("C:L", "C:N");
    samples.feed("x.json", Samples.osv("CVE-2024-0001", "2024-07-01", "", false, "A", "B"));
    samples.feed("y.json", Samples.osv("CVE-2024-0001", "2020-01-01", harmless, true, "npm"));
    assertThat(samples.risk("A", "B")).isEqualTo(5);
    samples.feed(
        "z.json", Samples.osv("CVE-2024-0001", "2020-01-01", Samples.CRITICAL, true, "npm"));
    assertThat(samples.risk("A", "B")).isEqualTo(9.8);
  }

  @Test
  void anotherDistributionInTheSameFileDoesNotKeepAFeedCurrent() throws IOException {
    String b = Samples.osv("CVE-2024-0003", "2024-01-01", "", true, "B");
    samples.feed("own.jsonl", OTHER + b.replace("2024-07-01", "2024-01-01"));
    assertRefused("own.jsonl is stale", "for b");
  }

  @Test
  void anotherQueryDoesNotHideAMissingPage() throws IOException {
    String cve = Samples.cve("CVE-2024-0009", "2024-05-01", "v:p", "1", "");
    samples.feed("a.json", Samples.nvd(0, 2, cve) + Samples.nvd(1, 2, cve));
    for (int total : List.of(2, 3)) {
      samples.feed("b.json", Samples.nvd(0, total, cve));
      assertRefused("page after it is missing");
    }
  }

  @Test
  void unsetAndFutureDatesHideNothing() throws IOException {
    for (String day : List.of("2099-01-01", "0001-01-01")) {
      samples.feed("x.json", SHARED.replace("{\"id", "{'withdrawn':'" + day + "T00:00:00Z','id"));
      assertThat(samples.risk("A", "B")).isEqualTo(9.8);
    }
    samples.feed("x.json", SHARED.replaceFirst("2024-07-01", "0001-01-01"));
    assertThat(samples.risk("A", "B")).isEqualTo(9.8);
  }

  @Test
  void anEmptyKevCatalogIsRefused() throws IOException {
    samples.feed("kev.json", "{'dateReleased':'2024-07-01','count':0,'vulnerabilities':[]}");
    assertRefused("kev.json", "is empty");
  }

  @Test
  void tooManyCvesOrPagesAreRefused() throws IOException {
    String ids =
        IntStream.range(10_000, 20_001)
            .mapToObj(i -> "'CVE-2024-" + i + "'")
            .collect(Collectors.joining(","));
    samples.feed("x.json", SHARED.replace("{\"id", "{'aliases':[" + ids + "],'id"));
    assertRefused("x.json", "more than 10000 CVEs");
    samples.feed("x.json", Samples.nvd(0, 0).repeat(10_001));
    assertRefused("x.json", "more than 10000 pages");
  }

  @Test
  void aLongDescriptionIsSkipped() throws IOException {
    samples.feed("x.json", SHARED.replace("{\"id", "{'details':'" + "x".repeat(1 << 20) + "','id"));
    assertThat(samples.risk("A", "B")).isEqualTo(9.8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"aliases", "upstream", "related"})
  void cveIdsAreFoundInEveryField(String field) throws IOException {
    String a = Samples.osv("DSA-1", "2024-07-01", "", false, "A");
    String b = Samples.osv("UBUNTU-CVE-2024-0007", "2024-07-01", "", false, "B:22.04:LTS");
    samples.feed("x.json", a.replace("{\"id", "{'" + field + "':['CVE-2024-0007'],'id") + b);
    assertThat(samples.risk("A", "B")).isEqualTo(5);
  }

  @Test
  void withdrawnRelatedAndForeignRecordsDoNotCount() throws IOException {
    samples.feed(
        "x.json",
        SHARED.replace("{\"id", "{'withdrawn':'2024-07-01T00:00:00Z','id")
            + OTHER.replace("{\"id", "{'related':['CVE-2024-0003'],'id")
            + Samples.osv("CVE-2024-0003", "2024-07-01", "", true, "B", "AA")
            + Samples.osv("CVE-2024-0004", "2024-07-01", "CVSS:3.1/bad", true, "Other"));
    assertThat(samples.risk("A", "B")).isZero();
  }

  @Test
  void eachKindOfStaleFeedIsRefused() throws IOException {
    String nvd = Samples.nvd(0, 1, Samples.cve("CVE-2024-0009", "2024-05-01", "v:p", "1", ""));
    for (String text : List.of(nvd, Samples.kev("CVE-2024-0009", "2024-05-01"))) {
      // A current KEV catalog may have had no change for a month.
      int allowed = text.equals(nvd) ? 7 : 37;
      samples.feed("x.json", text.replace("2024-07-01", "" + Samples.TODAY.minusDays(allowed)));
      samples.read();
      samples.feed("x.json", text.replace("2024-07-01", "" + Samples.TODAY.minusDays(allowed + 1)));
      assertRefused("x.json is stale", ", " + (allowed + 1) + " days");
      samples.feed("x.json", text.replace("2024-07-01", "2034-07-01"));
      assertRefused("x.json", "today or earlier");
    }
    Files.delete(samples.feeds.resolve("x.json"));
    samples.feed("own.jsonl", OTHER);
    String b = Samples.osv("CVE-2024-0003", "2024-01-01", "", true, "B");
    samples.feed(
        "b.jsonl", b.replace("2024-07-01", "2024-01-01") + b.replace("2024-07", "2034-07"));
    assertRefused("b.jsonl is stale", "for b");
  }

  @Test
  void onlyAPastYearOfNvdMayBeOld() throws IOException {
    String recent = Samples.nvd(0, 1, Samples.cve("CVE-2024-0009", "2024-05-01", "v:p", "1", ""));
    String old = recent.replace("2024-07-01", "2024-06-01");
    samples.feed("2003.json", old.replace("2024-05-01", "2003-05-01"));
    assertRefused("2003.json is stale");
    samples.feed("2024.json", recent);
    samples.read();
    samples.feed("forgotten.json", old);
    assertRefused("forgotten.json is stale");
  }

  @Test
  void missingPagesAndEntriesAreRefused() throws IOException {
    String cve = Samples.cve("CVE-2024-0009", "2024-05-01", "v:p", "1", "");
    samples.feed("2.json", Samples.nvd(1, 3, cve));
    assertRefused("2.json", "page after it is missing");
    samples.feed("3.json", Samples.nvd(2, 3, cve));
    assertRefused("2.json", "page before it is missing");
    samples.feed("1.json", Samples.nvd(0, 3, cve));
    samples.read();
    samples.feed("kev.json", Samples.kev("CVE-2024-0009", "2024-05-01").replace(":1,", ":2,"));
    assertRefused("kev.json, line 1", "count is 2 but must be 1");
  }

  @Test
  void whatTheFeedsDoNotCoverIsRefusedOrReported() throws IOException {
    samples.editPool("{ecosystem: B}", "{ecosystem: B, packages: [lib, typo]}");
    samples.feed("osv.tar.xz", "");
    assertThat(String.join("\n", samples.read().warnings()))
        .contains("b typo", "osv.tar.xz", "KEV");
    samples.editPool("lib, typo", "typo");
    assertRefused("matches the image B");
    samples.editPool("[typo]}", "[lib]}, {cpe: 'v:p'}");
    assertRefused("no NVD file");
    samples.editPool("{cpe: 'v:p'}", "{ecosystem: C}");
    assertRefused("no OSV record for the ecosystem c");
  }

  @ParameterizedTest
  @CsvSource({
    "10, 10.3, , , true",
    "10, 100, , , false",
    "10.3, 10, , , true",
    "8.0, 8, , , true",
    "10, *, , , true",
    "10, -, , , true",
    "11, *, EndExcluding, 11.0, false",
    "11, *, EndExcluding, 11.1, true",
    "11, *, EndIncluding, 11.0, true",
    "11, *, EndIncluding, 10.4, false",
    "11, *, StartExcluding, 11.2, true",
    "11, *, StartIncluding, 12.0, false",
    "9, *, EndIncluding, 10, true"
  })
  void cpeVersionsMatchByTheirNumbers(
      String installed, String named, String bound, String value, boolean matches)
      throws IOException {
    samples.editPool(
        "{ecosystem: B}", "{ecosystem: B}, {cpe: 'v:c++', version: '" + installed + "'}");
    String more = bound == null ? "" : ",'version" + bound + "':'" + value + "'";
    String cve = Samples.cve("CVE-2024-0009", "2024-05-01", "v:c\\\\+\\\\+", named, more);
    String unaffected = cve.replace("0009", "0010").replace("true", "false");
    String rejected = cve.replace("0009'", "0011','vulnStatus':'Rejected'");
    samples.feed("nvd.json", Samples.nvd(0, 3, cve, unaffected, rejected));
    assertThat(samples.assess().flaws(samples.image("B"))).isEqualTo(matches ? 2 : 1);
  }

  @Test
  void aMissingYearOfNvdIsRefused() throws IOException {
    for (int year : new int[] {2021, 2023, 2022, 2024}) {
      String cve = Samples.cve("CVE-" + year + "-0009", year + "-05-01", "v:p", "1", "");
      samples.feed("nvdcve-2.0-" + year + ".json", Samples.nvd(0, 1, cve));
      if (year == 2023) {
        assertRefused("years [2022, 2024]");
      }
    }
    assertThat(samples.read().warnings()).anyMatch(each -> each.contains("before 2021"));
  }

  @ParameterizedTest
  @CsvSource({
    "freebsd:freebsd, 14.3-p14, FreeBSD, FreeBSD, 14.3-RELEASE, p15, unknown, AFFECTED",
    "freebsd:freebsd, 14.3-p15, FreeBSD, FreeBSD, 14.3-RELEASE, p15, unknown, LATER",
    "freebsd:freebsd, 13.5-p1, FreeBSD, FreeBSD, 14.3-RELEASE, p15, unknown, UNDECIDED",
    "freebsd:freebsd, 13.5-p1, FreeBSD, FreeBSD, 14.3-RELEASE, p15, unaffected, ",
    "freebsd:freebsd, 15.0-p1, FreeBSD, FreeBSD, 14.3-RELEASE, p15, affected, UNDECIDED",
    "freebsd:freebsd, 14, FreeBSD, FreeBSD, 14.3-RELEASE, p15, unknown, VAGUE",
    "oracle:solaris, 11.4, Oracle Corporation, Oracle Solaris, 11, latest, unknown, UNDECIDED",
    "microsoft:windows_10_22h2, 10.0.1, Microsoft, Windows 10 Version 22H2, 10, 10.0.2, unknown, AFFECTED",
    "microsoft:windows_10_22h2, 10.0.1, Microsoft, Windows 11 Version 22H2, 10, 10.0.2, unknown, "
  })
  void aRecordThatNvdHasNotAnalyzedCountsByItsAuthorsWords(
      String cpe,
      String version,
      String vendor,
      String product,
      String first,
      String bound,
      String others,
      Report.Match expected)
      throws IOException {
    samples.pool(
        "images: [{id: a, built: 2024-01-01, parts: [{ecosystem: A}, {cpe: '%s', version: '%s'}]}]"
            .formatted(cpe, version));
    String record =
        "{'cve':{'id':'CVE-2024-0009','published':'2024-05-01T10:00:00.000','affected':[{'affectedData':[{'vendor':'%s','product':'%s','defaultStatus':'%s','versions':[{'version':'%s','lessThan':'%s','status':'affected'}]}]}]}}"
            .formatted(vendor, product, others, first, bound);
    String silent = "{'cve':{'id':'CVE-2024-0010','published':'2024-05-01T10:00:00.000'}}";
    samples.feed("nvd.json", Samples.nvd(0, 2, record, silent));
    Feeds feeds = samples.read();
    assertThat(feeds.flaws())
        .filteredOn(flaw -> flaw.id().equals("CVE-2024-0009"))
        .map(flaw -> flaw.reports().iterator().next().match())
        .isEqualTo(Stream.ofNullable(expected).toList());
    assertThat(feeds.warnings()).contains("NVD records that name no product: 1");
  }
}
