package dev.lockstep.benchmarks.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BaselineTest {
  private static final Load LOAD = Load.of(0, 200, 1);

  private static final Load OWN = new Load(0, 200, 1, true, 0);

  @TempDir Path folder;

  /** Three rounds on a machine that is as fast as it says. */
  private static Results results(double machine, double... partsOfFloor) {
    Results results = new Results(new Plan(List.of(), partsOfFloor.length, 1, 10));
    for (int round = 0; round < partsOfFloor.length; round++) {
      results.add(round, Sides.floor(1), LOAD, figure(machine));
      results.add(round, Sides.lockstep(1, false), LOAD, figure(machine * partsOfFloor[round]));
      results.addMachine(
          new MachineSpeed(40, 200, 0), List.of(new SignatureSpeed(1, 30_000, 10_000)));
    }
    return results;
  }

  private static Figure figure(double throughput) {
    return new Figure(throughput, 1, 2, 10, 300, 0);
  }

  private Baseline baseline() throws IOException {
    new Report(results(900_000, 0.10, 0.11, 0.12)).write(folder);
    return Baseline.read(folder.resolve("performance-baseline.json"));
  }

  @Test
  void aSlowMachineIsNoSlowLockstep() throws IOException {
    assertThat(baseline().warmupSeconds()).isEqualTo(10);
    Baseline.Verdict verdict = baseline().against(results(300_000, 0.105, 0.11, 0.115));
    assertThat(verdict.compared()).isEqualTo(1);
    assertThat(verdict.slower()).isEmpty();
  }

  @Test
  void whatOverlapsWithTheOldRoundsIsNoise() throws IOException {
    assertThat(baseline().against(results(900_000, 0.08, 0.09, 0.101)).slower()).isEmpty();
  }

  @Test
  void whatIsSlowerInEachRoundIsNamed() throws IOException {
    assertThat(baseline().against(results(2_000_000, 0.08, 0.09, 0.095)).slower())
        .singleElement()
        .asString()
        .contains("lockstep", "200 clients", "9.0 %", "was 11.0 %");
  }

  @Test
  void fsyncFollowsTheSidesOfTheEarlierRun() throws IOException {
    Results results = results(900_000, 0.10);
    results.add(0, Sides.lockstepCrash(1, false), LOAD, figure(1));
    results.add(0, Sides.lockstep(1, true), LOAD, figure(1)); // as with --full
    assertThat(fsyncOf(results)).isEqualTo(Plan.Fsync.NO);

    results.add(0, Sides.lockstepCrash(1, true), LOAD, figure(1));
    assertThat(fsyncOf(results)).isEqualTo(Plan.Fsync.BOTH);
  }

  private Plan.Fsync fsyncOf(Results results) throws IOException {
    new Report(results).write(folder);
    return Baseline.read(folder.resolve("performance-baseline.json")).fsync();
  }

  @Test
  void anotherFileIsRefused() throws IOException {
    Path file = Files.writeString(folder.resolve("other.json"), "{}");
    assertThatThrownBy(() -> Baseline.read(file)).hasMessageContaining("has no figures");
    Files.writeString(file, "no");
    assertThatThrownBy(() -> Baseline.read(file)).hasMessageContaining("is not valid JSON");
  }

  @Test
  void aReportHasFiguresAndNoGoals() throws IOException {
    Results results = results(900_000, 0.10, 0.11, 0.12);
    results.add(0, Sides.lockstep(1, false), Vital.FAILOVER, 700);
    results.add(0, Sides.lockstep(1, true), LOAD, figure(1234));
    Report report = new Report(results);
    report.write(folder);
    assertThat(folder.resolve("performance.md"))
        .content()
        .doesNotContainIgnoringCase("goal")
        .contains("| leader crash to next reply, ms | 700 (700-700) |")
        .contains("| Lockstep, Byzantine, fsync | 4 | 0 B, 200 clients | 1,234 ");
    assertThat(folder.resolve("performance-baseline.json")).content().doesNotContain("goal");
    assertThat(report.toText()).doesNotContainIgnoringCase("goal").contains("leader crash");
  }

  @Test
  void theReadmeHasTheFiguresOfTheBaseline() throws IOException {
    JsonNode baseline =
        new ObjectMapper().readTree(new File("../../docs/performance-baseline.json"));
    assertThat(Path.of("../../README.md")).content(UTF_8).contains(Headline.toMarkdown(baseline));

    Path readme = Files.copy(Path.of("../../README.md"), folder.resolve("README.md"));
    Results results = results(900_000, 0.10);
    results.add(0, Sides.lockstep(1, true), LOAD, figure(1234));
    results.add(0, Sides.peer("jraft", true), OWN, figure(567));
    new Report(results).write(folder.resolve("docs"));
    assertThat(readme)
        .content(UTF_8)
        .contains(
            "200 in flight on shared connections | 1,200 | - | - |",
            "own connections | - | - | 570 |");
  }

  @Test
  void eachSystemOfTheReadmeIsMeasuredWithOwnConnections() {
    Plan.Wish wish =
        new Plan.Wish(Set.of("jraft"), Set.of(0), Set.of(200), Set.of(1), Plan.Fsync.YES, false);
    assertThat(Plan.of(wish, 1, 1, 1).stages())
        .hasSize(3)
        .allMatch(stage -> stage.loads().contains(OWN));
  }

  @Test
  void onlyTheMarkedPartOfThePageIsWritten() throws IOException {
    baseline();
    Path page = folder.resolve("performance.md");
    Files.writeString(
        page, Files.readString(page).replace("# Performance", "# Kept") + "also kept");
    new Report(results(100_000, 0.5)).write(folder);
    assertThat(Files.readString(page))
        .startsWith("# Kept")
        .endsWith("also kept")
        .contains("| 0 B, 200 clients | 100,000 (100,000-100,000) | 50,000 (50,000-50,000) |")
        .doesNotContain("900,000");
    assertThat(folder.resolve("results/compare-latency-0.svg")).exists();
  }

  @Test
  void theBarePatternGetsNoTableOfItsOwn() {
    Results results = new Results(new Plan(List.of(), 1, 1, 10));
    results.add(0, Sides.floor(1), LOAD, figure(900_000));
    results.add(0, Sides.lockstep(1, true), LOAD, figure(1234));
    assertThat(new PageTables(results).toMarkdown()).contains("1,234").doesNotContain("900,000");
  }
}
