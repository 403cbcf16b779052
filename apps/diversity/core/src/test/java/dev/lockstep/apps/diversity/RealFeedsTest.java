package dev.lockstep.apps.diversity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.apps.diversity.feed.Feeds;
import dev.lockstep.apps.diversity.feed.Flaw;
import dev.lockstep.apps.diversity.risk.Assessment;
import dev.lockstep.apps.diversity.risk.Exposure;
import dev.lockstep.apps.diversity.risk.Finding;
import dev.lockstep.apps.diversity.risk.ImageSets;
import dev.lockstep.apps.diversity.risk.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Compares results on real feeds with independently computed values. */
@EnabledIfSystemProperty(
    named = "diversity.data",
    matches = ".+",
    disabledReason = "-Ddiversity.data must name the folder with the real feeds")
class RealFeedsTest {
  private static final Path DATA = Path.of(System.getProperty("diversity.data", ""));
  private static final String NVD = "nvd-os-2014-2018.json.gz";

  private Samples samples;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    samples = new Samples(folder);
  }

  private List<Flaw> read(String day, String... files) throws IOException {
    for (String file : files) {
      Files.copy(DATA.resolve(file), samples.feeds.resolve(file));
    }
    LocalDate today = LocalDate.of(2026, 12, 1);
    return Feeds.read(samples.feeds, samples.pool, LocalDate.parse(day), today, 7, file -> {})
        .flaws();
  }

  private void seventeenSystems() throws IOException {
    StringBuilder yaml = new StringBuilder("images:\n");
    for (JsonNode each : new ObjectMapper().readTree(DATA.resolve("talk-pool.json").toFile())) {
      yaml.append(
          "- {id: %s, built: 2017-01-01, family: %s, parts: [{cpe: %s, version: %s}]}\n"
              .formatted(
                  each.get("id"), each.get("family"), each.get("products"), each.get("version")));
    }
    samples.pool(yaml.toString());
  }

  @Test
  void countsAndRisksOfSeventeenSystems() throws IOException {
    seventeenSystems();
    List<Flaw> flaws = read("2019-01-01", NVD);
    Assessment all = Assessment.on(LocalDate.of(2019, 1, 1), samples.pool, flaws);
    assertThat(all.findings()).hasSize(4639);
    assertThat(samples.pool.images())
        .map(all::flaws)
        .containsExactly(
            1518, 1097, 32, 359, 110, 76, 23, 830, 2017, 751, 747, 78, 46, 72, 357, 3, 2);

    Assessment risks = Assessment.on(LocalDate.of(2018, 1, 1), samples.pool, flaws);
    Map.of(
            "UB14 UB16",
            1785.90,
            "UB16 DE8",
            792.71,
            "W10 WS12",
            2257.21,
            "SO11 DE8",
            204.38,
            "W10 DE8",
            0.0,
            "UB14 UB16 DE8 FE24",
            4380.00,
            "DE8 W10 FB11 SO11",
            268.68,
            "UB16 W10 SO10 OB61",
            7.35)
        .forEach((ids, expected) ->
            assertThat(risks.risk(Stream.of(ids.split(" ")).map(samples::image).toList()))
                .as(ids)
                .isCloseTo(expected, within(0.01)));
    ImageSets.Ranking ranking = ImageSets.rank(risks, 4, 100);
    assertThat(ranking.sets()).isEqualTo(2380);
    assertThat(ranking.best()).filteredOn(set -> set.risk() == 0).hasSize(80);
  }

  @Test
  void choosingByRiskLosesAtMostSixPercentOf2018() throws IOException {
    seventeenSystems();
    Replay replay = new Replay(samples.pool, read("2018-08-31", NVD), 4, 1);
    Map<Replay.Strategy, Double> percent = new TreeMap<>();
    for (int number = 1; number <= 8; number++) {
      YearMonth month = YearMonth.of(2018, number);
      replay
          .play(month.atDay(1), month.atEndOfMonth(), 1000)
          .forEach((strategy, lost) -> percent.merge(strategy, lost / 80.0, Double::sum));
    }
    System.out.println("[measured] runs lost, in percent: " + percent);
    assertThat(percent.get(Replay.Strategy.RISK)).isBetween(1.0, 6.0);
    assertThat(List.copyOf(percent.values())).hasSize(5).isSorted();
  }

  @Test
  void twoReleasesOfAlmaLinuxShareExploitedFlaws() throws IOException {
    samples.pool(
        """
        images:
        - {id: alma8, built: 2024-01-01, parts: [{ecosystem: "AlmaLinux:8"}]}
        - {id: alma9, built: 2024-01-01, parts: [{ecosystem: "AlmaLinux:9"}]}
        replicas:
        - {id: 0, image: alma8, built: 2024-01-01}
        - {id: 1, image: alma9, built: 2024-01-01}
        """);
    List<Flaw> flaws = read("2025-08-26", "osv-almalinux-2024.jsonl.gz", "kev-2025-08-25.json.gz");
    Assessment risks = Assessment.on(LocalDate.of(2025, 8, 26), samples.pool, flaws);
    assertThat(samples.pool.images()).map(risks::cves).containsExactly(1055, 1040);
    assertThat(risks.shared(samples.image("alma8"), samples.image("alma9"))).isEqualTo(718);
    assertThat(risks.open().exposures(samples.pool.listed()))
        .map(Exposure::flaw)
        .filteredOn(Finding::isExploited)
        .map(Finding::id)
        .containsExactlyInAnyOrder(
            "CVE-2023-44487", "CVE-2024-1086", "CVE-2024-9680", "CVE-2024-38475", "CVE-2024-44309");
  }

  @Test
  void anUnchangedPageOfTheNvdApiIsRead() throws IOException {
    samples.pool(
        "images: [{id: a, built: 2023-01-01, parts: [{cpe: 'netapp:clustered_data_ontap'}]}]");
    assertThat(read("2023-10-19", "nvd-api-page.json.gz"))
        .filteredOn(flaw -> flaw.id().equals("CVE-2023-27314"))
        .map(flaw -> flaw.cvssBefore(LocalDate.MAX).orElseThrow())
        .containsExactly(7.5);
  }
}
