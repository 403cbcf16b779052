package dev.lockstep.cli.diversity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What {@code check} says about one flaw on the replicas 0 and 1, which were built on 2024-01-01.
 * Single quotes in records stand for double quotes.
 */
@Tag("integration")
class DiversityVerdictsTest {
  private static final String ID = "CVE-2023-1000";
  private static final String CRITICAL =
      "{'type':'CVSS_V3','score':'CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H'}";

  @TempDir private Path folder;
  private DiversityFiles files;

  @BeforeEach
  void begin() throws IOException {
    files = new DiversityFiles(folder);
    files.editPool("threshold: 5", "threshold: 30");
  }

  private void install(String part) throws IOException {
    files.editPool("{ecosystem: A}", "{ecosystem: A}, " + part);
    files.editPool("{ecosystem: B}", "{ecosystem: B}, " + part);
  }

  private void feed(String name, String text) throws IOException {
    Files.writeString(folder.resolve("feeds/" + name + ".json"), text.replace('\'', '"'));
  }

  private void nvd(String version, String more) throws IOException {
    feed(
        "nvd",
        """
        {'resultsPerPage':1,'startIndex':0,'totalResults':1,'timestamp':'%s','vulnerabilities':[
        {'cve':{'id':'%s','published':'2023-06-01','configurations':[{'nodes':[{'cpeMatch':[
        {'vulnerable':true,'criteria':'cpe:2.3:a:v:p:%s:*:*:*:*:*:*:*'%s}]}]}]}}]}\
        """
            .formatted(Instant.now(), ID, version, more));
  }

  /** Events are written like {@code introduced=0 fixed=2}. */
  private static String entry(String ecosystem, String events) {
    return "{'package':{'ecosystem':'%s','name':'lib'},'ranges':[{'type':'ECOSYSTEM','events':[%s]}]}"
        .formatted(
            ecosystem,
            Stream.of(events.split(" "))
                .map(event -> "{'" + event.replace("=", "':'") + "'}")
                .collect(Collectors.joining(",")));
  }

  private static String osv(String id, String modified, String severity, String... entries) {
    return "{'id':'%s','upstream':['%s'],'published':'2023-06-01','modified':'%s','severity':[%s],'affected':[%s]}\n"
        .formatted(id, ID, modified, severity, String.join(",", entries));
  }

  private void flaw(String severity, String... entries) throws IOException {
    feed("flaw", osv(ID, "2023-07-01", severity, entries));
  }

  /** Keeps the feed current with a flaw of the package that was fixed long ago. */
  private void cover(String ecosystem) throws IOException {
    feed(
        "cover" + ecosystem.length(),
        osv("DSA-1", Instant.now().toString(), "", entry(ecosystem, "introduced=0 fixed=0.0.1"))
            .replace(ID, "CVE-2020-1000"));
  }

  /** Also checks that the exit code and {@code plan} agree with the JSON. */
  private String verdict() throws IOException {
    Commands.Output checked = Commands.run(files.command("check --json"));
    JsonNode check = new ObjectMapper().readTree(checked.out());
    JsonNode plan = files.json("plan");
    boolean fails = !check.path("open").isEmpty();
    assertThat(checked.code()).as(checked.err()).isEqualTo(fails ? 1 : 0);
    assertThat(plan.hasNonNull("reason") || !plan.path("alarms").isEmpty()).isEqualTo(fails);
    for (JsonNode each : check.path("open")) {
      if (each.path("id").asText().equals(ID)) {
        return each.path("uncertain").asBoolean() ? "uncertain" : "open";
      }
    }
    return check.at("/ignored/0/id").asText().equals(ID) ? "ignored" : "clear";
  }

  @ParameterizedTest
  @CsvSource({
    "8.1.0, 8.1.0, , , open",
    "8.1.0, 8.1, , , open",
    "8.1.0, 8.1.1, , , uncertain",
    "17.0.5, 17.0.8, , , uncertain",
    "17.0.9, 17.0.8, , , clear",
    "17.0.9, 21.0.1, , , clear",
    "8.1.0, 8.2.0, , , clear",
    "1.0.2a, 1.0.2b, , , uncertain",
    "1.0.1u, 1.0.2b, , , clear",
    "13.2-p2, 13.2:p4, , , uncertain",
    "13.1-p2, 13.2:p4, , , clear",
    "8.1.0, *, , , open",
    "1.1.1k, *, EndExcluding, 1.1.1l, open",
    "1.1.1l, *, EndExcluding, 1.1.1l, clear",
    "1.0.2z, *, EndIncluding, 1.0.2zd, open",
    "1.1.1k, 1.1.1, , , clear",
    "3.0.0-beta1, *, EndExcluding, 3.0.0, open",
    "13.2-p5, 13.2, , , open",
    "13.2-p5, 13.2:p5, , , open",
    "13.2-p5, 13.2:p4, , , clear",
    "13.2, 13.2:p4, , , uncertain",
    "8.1, *, EndExcluding, 8.1.5, uncertain",
    "8.1.0-custom, *, EndExcluding, 8.1.0, uncertain",
    "8.1.0, *, EndExcluding, unspecified, uncertain",
    "8.1.0, *, EndExcluding, '', uncertain",
    "8.1.0, *, StartIncluding, 9, clear",
    "14, *, EndExcluding, 15, open",
    "14, 14.1, , , clear",
    "16.04.*, 16.04, , , clear"
  })
  void aStatedVersionOutranksTheDateOfAnNvdRecord(
      String installed, String named, String bound, String value, String verdict)
      throws IOException {
    install("{cpe: 'v:p', version: '" + installed + "'}");
    nvd(named, bound == null ? "" : ",'version" + bound + "':'" + value + "'");
    assertThat(verdict()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "debian:debian_linux, 12.5, 12.0, uncertain",
    "redhat:enterprise_linux, 9.4, 9.0, uncertain",
    "debian:debian_linux, 12.5, 11.0, clear",
    "freebsd:freebsd, 13.2, 13.0, clear"
  })
  void forSomeDistributionsNvdNamesAllPointReleasesByTheFirst(
      String product, String installed, String named, String verdict) throws IOException {
    install("{cpe: '%s', version: '%s'}".formatted(product, installed));
    nvd(named, "");
    feed("nvd", Files.readString(folder.resolve("feeds/nvd.json")).replace("v:p", product));
    assertThat(verdict()).isEqualTo(verdict);
  }

  @Test
  void aVerdictThatRestsOnTheDateOfAnNvdRecordSaysSo() throws IOException {
    install("{cpe: 'v:p', version: '14'}");
    nvd("14.1", "");
    assertThat(files.run(0, "check")).contains("NVD has no dates of fixes");
  }

  @Test
  void theVersionOfANewBuildClearsNoOlderReplica() throws IOException {
    install("{cpe: 'v:p', version: '8.2.0'}");
    nvd("8.1.0", "");
    assertThat(verdict()).isEqualTo("clear");
    files.editPool("built: 2024-01-01, parts", "built: 2024-02-01, parts");
    assertThat(verdict()).isEqualTo("uncertain");
    assertThat(files.run(0, "plan")).contains("replica 0 (A) -> A");
  }

  @ParameterizedTest
  @CsvSource({
    "Debian:12, 1.2-3~deb12u1, introduced=0 fixed=1.2-3, open",
    "Debian:12, 1:1.0-1, introduced=0 fixed=1.2-3, clear",
    "Debian:12, 1.2-3, introduced=0, open",
    "Debian:12, 1.2-3, introduced=0 fixed=?, uncertain",
    "AlmaLinux:9, 3.0.7-9.el9, introduced=0 fixed=3.0.7-28.el9_4, open",
    "openEuler:24.03-LTS, 1:3.0.12-4, introduced=0 fixed=3.0.12-15, uncertain",
    "openEuler:24.03-LTS, 1:3.0.12-15, introduced=0 fixed=3.0.12-15, clear",
    "Rocky Linux:9, 1:1.0-1, introduced=0 fixed=0:2.0-1, clear",
    "Alpine:v3.22, 1.2_rc1-r5, introduced=0 fixed=1.2-r0, open",
    "Alpine:v3.22, 1.2_p1-r0, introduced=0 fixed=1.2-r9, clear",
    "Maven, 4.1.77.Final, introduced=0 fixed=4.1.77, clear",
    "Maven, 2.0, introduced=0 last_affected=2.0, open",
    "Maven, 2.1, introduced=0 last_affected=2.0, clear",
    "Maven, 2.5, introduced=3 fixed=4 introduced=1 fixed=2, clear",
    "Maven, 3.5, fixed=4 introduced=3 introduced=1 fixed=2, open",
    "Maven, 0.5, introduced=1, clear"
  })
  void aStatedVersionOutranksTheDatesOfAnOsvRecord(
      String ecosystem, String installed, String events, String verdict) throws IOException {
    install(
        "{ecosystem: '%1$s'}, {ecosystem: '%1$s', packages: {lib: '%2$s'}}"
            .formatted(ecosystem, installed));
    cover(ecosystem);
    for (String modified : new String[] {"2023-07-01", "2024-07-01"}) {
      feed("flaw", osv(ID, modified, CRITICAL, entry(ecosystem, events)));
      assertThat(verdict()).isEqualTo(verdict);
    }
  }

  @Test
  void aVersionThatARecordListsIsAffectedOutsideItsRanges() throws IOException {
    install("{ecosystem: Maven, packages: {lib: '3.0'}}");
    cover("Maven");
    flaw(
        CRITICAL,
        entry("Maven", "introduced=0 fixed=2")
            .replace("'ranges'", "'versions':['1.0','3.0'],'ranges'"));
    assertThat(verdict()).isEqualTo("open");
  }

  @Test
  void aFixWithoutADateClearsOnlyBuildsAfterTheLastChange() throws IOException {
    String[] entries = {entry("A", "introduced=0 fixed=2"), entry("B", "introduced=0 fixed=2")};
    flaw(CRITICAL, entries);
    assertThat(verdict()).isEqualTo("clear");
    feed("flaw", osv(ID, "2024-01-01", CRITICAL, entries));
    assertThat(verdict()).isEqualTo("uncertain");
    assertThat(files.run(1, "check")).contains("may be open", "state the package's version");
    feed("advisory", osv("DSA-2", "2024-07-01", "", entries).replace("'2'", "'1'"));
    assertThat(verdict()).as("an advisory about another fix").isEqualTo("uncertain");
    feed("advisory", osv("DSA-2", "2024-07-01", "", entries));
    assertThat(verdict()).isEqualTo("clear");
    feed("advisory", osv("DSA-2", "2024-07-01", "", entries).replace("2023-06", "2024-06"));
    assertThat(verdict()).isEqualTo("open");
  }

  @Test
  void aFixInUbuntuProReachesOnlyImagesWithUbuntuPro() throws IOException {
    String pro = entry("Ubuntu:Pro:24.04:LTS", "introduced=0 fixed=2~esm1");
    install("{ecosystem: 'Ubuntu:24.04'}");
    cover("Ubuntu:24.04:LTS");
    flaw(CRITICAL, pro);
    assertThat(verdict()).isEqualTo("open");
    flaw(CRITICAL, pro, entry("Ubuntu:24.04:LTS", "introduced=0 fixed=2"));
    assertThat(verdict()).isEqualTo("clear");
    flaw(CRITICAL, pro);
    install("{ecosystem: 'Ubuntu:Pro:24.04'}");
    assertThat(verdict()).isEqualTo("clear");
    files.editPool(", {ecosystem: 'Ubuntu:24.04'}", "");
    flaw(CRITICAL, entry("Ubuntu:24.04:LTS", "introduced=0"));
    assertThat(verdict()).as("Ubuntu Pro has the plain packages too").isEqualTo("open");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H' | ''
          'type':'CVSS_V3', | ``
          'score' | 'x'
          /A:H | /A:?
          'severity':[ | 'severity':7,'x':[
          2023-06-01 | 06/01/2023
          2023-07-01 | yesterday
          'ranges':[ | 'ranges':7,'x':[
          'upstream':[ | 'upstream':[7,
          'affected':[ | 'affected':[{'package':{'name':'x'}},
          """)
  void anOddFieldGivesAWarningAndHidesNothing(String from, String to) throws IOException {
    String entries = entry("A", "introduced=0") + "," + entry("B", "introduced=0");
    feed("flaw", osv(ID, "2023-07-01", CRITICAL, entries).replace(from, to));
    assertThat(files.run(1, "check")).contains(ID + " ", "flaw.json, line 1");
  }

  @Test
  void anUnreadableRecordQualifiesTheResult() throws IOException {
    feed("flaw", "{'id':'" + ID + "','modified':'2023-07-01','affected':7}");
    assertThat(files.run(0, "check")).contains("affected is 7", "apart from");
  }

  @Test
  void aFlawIsAcceptedUntilItsEndDate() throws IOException {
    flaw(CRITICAL, entry("A", "introduced=0"), entry("B", "introduced=0"));
    files.editPool(
        "images:",
        "accept: [{id: cve-2023-1000, reason: not reachable, until: 2099-01-01}]\nimages:");
    assertThat(verdict()).isEqualTo("ignored");
    assertThat(files.run(0, "check")).contains("accepted until 2099-01-01: not reachable");
    files.editPool("2099-01-01", "2024-01-01");
    assertThat(verdict()).isEqualTo("open");
    assertThat(files.run(1, "check")).contains("ended on 2024-01-01");
  }

  @Test
  void minorFlawsAreIgnoredUnlessTheyAreUnratedOrExploited() throws IOException {
    String[] entries = {entry("A", "introduced=0"), entry("B", "introduced=0")};
    files.editPool("images:", "min-score: 7\nimages:");
    flaw(CRITICAL.replace("C:H/I:H/A:H", "C:H/I:N/A:N"), entries);
    assertThat(verdict()).as("7.5 before aging").isEqualTo("open");
    flaw("", entries);
    assertThat(verdict()).isEqualTo("open");
    flaw(CRITICAL.replace("C:H/I:H/A:H", "C:L/I:N/A:N"), entries);
    assertThat(verdict()).isEqualTo("ignored");
    feed(
        "kev",
        "{'dateReleased':'%s','count':1,'vulnerabilities':[{'cveID':'%s','dateAdded':'2024-01-01'}]}"
            .formatted(Instant.now(), ID));
    assertThat(verdict()).isEqualTo("open");
  }

  @Test
  void aFlawIsNegligibleOnlyIfEveryDistributionSaysSo() throws IOException {
    String severity = CRITICAL + ",{'type':'Ubuntu','score':'negligible'}";
    String ubuntu = entry("Ubuntu:24.04:LTS", "introduced=0");
    String other = entry("C", "introduced=0");
    install("{ecosystem: 'Ubuntu:24.04'}");
    cover("Ubuntu:24.04:LTS");
    flaw(severity, ubuntu);
    assertThat(verdict()).isEqualTo("ignored");
    flaw(severity, ubuntu, other);
    assertThat(verdict()).isEqualTo("open");
    flaw(
        severity,
        ubuntu,
        other.replace("'ranges'", "'ecosystem_specific':{'urgency':'unimportant'},'ranges'"));
    assertThat(verdict()).isEqualTo("ignored");
  }

  @Test
  void aSetForANewGroupSaysWhetherCheckWouldFail() throws IOException {
    files.publish("CVE-2099-0001", "A", "B");
    assertThat(files.run(0, "plan --replicas 5").lines().filter(line -> line.contains("; check")))
        .hasSize(4)
        .allMatch(line -> line.contains("A (2), B (2)") && line.endsWith("check would list 1"));
    assertThat(files.json("plan --replicas 5").findValuesAsText("open"))
        .containsExactly("0", "0", "1", "1", "1", "1");
  }

  @Test
  void planEndsTheWorstSharedFlawFirstAndOpensNoOther() throws IOException {
    flaw(
        CRITICAL,
        entry("A", "introduced=0"),
        entry("B", "introduced=0"),
        entry("E", "introduced=0"));
    files.publish("CVE-2099-0001", "C", "D");
    assertThat(files.run(1, "plan"))
        .contains(ID, "replica 0 (A) -> F", "one of 2", "ALARM: no single replacement");
    flaw("", entry("A", "introduced=0"), entry("E", "introduced=0"), entry("F", "introduced=0"));
    files.editPool(
        "images:", "accept: [{id: CVE-2099-0001, reason: x, until: 2099-01-01}]\nimages:");
    files.editPool("{id: B,", "{id: B, supported-until: 2024-06-30,");
    assertThat(files.run(1, "plan")).contains("ALARM").doesNotContain("->");
  }
}
