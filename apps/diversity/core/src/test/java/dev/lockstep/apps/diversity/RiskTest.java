package dev.lockstep.apps.diversity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.lockstep.apps.diversity.feed.Flaw;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.risk.Assessment;
import dev.lockstep.apps.diversity.risk.ImageSets;
import dev.lockstep.apps.diversity.risk.Plan;
import dev.lockstep.apps.diversity.risk.Replay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RiskTest {
  private static final String ID = "CVE-2024-0001";
  private static final String VERSION_2 = "AV:N/AC:L/Au:N/C:P/I:P/A:P"; // 7.5
  private static final String VERSION_4 =
      "CVSS:4.0/AV:N/AC:L/AT:N/PR:N/UI:N/VC:H/VI:H/VA:H/SC:N/SI:N/SA:N/E:U"; // base score 9.3

  private Samples samples;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    samples = new Samples(folder);
    samples.letters("ABCDEF", "ABCD", "threshold: 8");
  }

  private void shared(String id, String vector, String... systems) throws IOException {
    samples.feed(id + ".json", Samples.osv(id, "2024-07-01", vector, false, systems));
  }

  /** Leaves the two flaws to the rules after the first. */
  private void accept() throws IOException {
    samples.editPool(
        "images:",
        "accept: [{id: %s, %2$s}, {id: CVE-2024-0003, %2$s}]\nimages:"
            .formatted(ID, "reason: test, until: 2025-01-01"));
  }

  private Plan plan(String... quarantined) throws IOException {
    return Plan.of(
        samples.assess(),
        samples.pool.listed(),
        image -> List.of(quarantined).contains(image.id()));
  }

  private static List<String> choices(Plan plan) {
    return plan.choices().stream().map(each -> each.old().id() + each.image().id()).toList();
  }

  private List<String> open() throws IOException {
    return samples.assess().open().exposures(samples.pool.listed()).stream()
        .map(each -> each.flaw().id())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "2024-07-01, false, false, 9.8", "2024-04-19, false, false, 9.31",
    "2020-01-01, false, false, 7.35", "2024-07-01, true, false, 4.9",
    "2020-01-01, true, true, 4.59375"
  })
  void theScoreFollowsTheFormula(String published, boolean fixed, boolean exploited, double score)
      throws IOException {
    samples.feed("x.json", Samples.osv(ID, published, Samples.CRITICAL, fixed, "A", "B"));
    samples.feed("kev.json", Samples.kev(exploited ? ID : "CVE-2024-9999", "2024-06-01"));
    assertThat(samples.risk("A", "B")).isCloseTo(score, within(1e-9));
  }

  @Test
  void aFixForOneImageDoesNotHalveThePairsRisk() throws IOException {
    shared(ID, Samples.CRITICAL, "A");
    samples.feed("x.json", Samples.osv(ID, "2024-07-01", "", true, "B", "C"));
    assertThat(samples.risk("A", "B")).isEqualTo(9.8);
    assertThat(samples.risk("B", "C")).isEqualTo(4.9);
  }

  @Test
  void cvssVersionsHaveAnOrderOfPreference() throws IOException {
    List<String> vectors =
        List.of("", VERSION_2, VERSION_4, Samples.CRITICAL.replace("3.1", "3.0"), Samples.MEDIUM);
    List<Double> risks = new ArrayList<>();
    for (String vector : vectors) {
      samples.feed(risks.size() + ".json", Samples.osv(ID, "2024-07-01", vector, false, "A", "B"));
      risks.add(samples.risk("A", "B"));
    }
    assertThat(risks).containsExactly(5.0, 7.5, 9.3, 9.8, 5.3);
  }

  @Test
  void aPastDayUsesOnlyEarlierRecords() throws IOException {
    samples.feed(
        "x.json",
        Samples.osv(ID, "2020-01-01", "", false, "A")
            + Samples.osv(ID, "2024-03-01", "", false, "B")
            + Samples.osv(ID, "2024-03-02", Samples.CRITICAL, false, "C"));
    samples.feed("kev.json", Samples.kev(ID, "2024-03-03"));
    List<Double> risks = new ArrayList<>();
    for (int day = 1; day <= 4; day++) {
      Assessment then =
          Assessment.on(LocalDate.of(2024, 3, day), samples.pool, samples.read().flaws());
      risks.add(then.risk(samples.image("A"), samples.image("B")));
    }
    assertThat(risks).containsExactly(0.0, 5 * 0.75, 9.8 * 0.75, 9.8 * 0.75 * 1.25);
  }

  @Test
  void aNewFlawNeverLowersARiskAndTheOrderOfFilesDoesNotMatter() throws IOException {
    Random random = new Random(1);
    List<String> vectors = List.of("", VERSION_2, VERSION_4, Samples.CRITICAL, Samples.MEDIUM);
    List<String> records = new ArrayList<>();
    List<Double> before = allRisks();
    for (int flaw = 0; flaw < 40; flaw++) {
      for (int report = 0; report < 3; report++) {
        records.add(
            Samples.osv(
                "CVE-2024-" + (1000 + flaw),
                Samples.TODAY.minusDays(random.nextInt(500)).toString(),
                vectors.get(random.nextInt(vectors.size())),
                random.nextBoolean(),
                Character.toString('A' + random.nextInt(6))));
      }
      samples.feed("0.json", String.join("", records));
      List<Double> after = allRisks();
      for (int i = 0; i < after.size(); i++) {
        assertThat(after.get(i)).isGreaterThanOrEqualTo(before.get(i));
      }
      before = after;
    }
    assertThat(before.get(1)).isPositive();
    for (int round = 0; round < 5; round++) {
      Collections.shuffle(records, random);
      for (int file = 0; file < 12; file++) {
        samples.feed(file + ".json", String.join("", records.subList(10 * file, 10 * file + 10)));
      }
      assertThat(allRisks()).isEqualTo(before);
    }
  }

  private List<Double> allRisks() throws IOException {
    Assessment risks = samples.assess();
    List<Image> images = samples.pool.images();
    return images.stream().flatMap(a -> images.stream().map(b -> risks.risk(a, b))).toList();
  }

  @Test
  void aFlawIsOpenUntilTheReplicaItselfIsBuiltAfterTheFix() throws IOException {
    samples.feed("x.json", Samples.osv("DSA-1", "2023-12-31", "", true, "A", "B"));
    assertThat(open()).isEmpty();
    samples.feed("x.json", Samples.osv(ID, "2023-12-31", "", false, "A", "B"));
    assertThat(open()).containsExactly(ID);
    samples.feed(
        "x.json", Samples.osv(ID, "2024-01-01", "", true, "A", "B").replace("07-01", "01-01"));
    samples.editPool("{id: A, built: 2024-01-01", "{id: A, built: 2024-06-01");
    assertThat(open()).containsExactly(ID);
    samples.editPool("threshold: 8", "faults: 2");
    assertThat(open()).isEmpty();
    samples.editPool("faults: 2", "faults: 1");
    samples.editPool("image: A, built: 2024-01-01", "image: A, built: 2024-06-01");
    assertThat(open()).isEmpty();
  }

  @Test
  void aPartOfAllImagesIsCheckedButIsNoRisk() throws IOException {
    samples.editPool("parts: [", "parts: [{ecosystem: Maven, packages: [lib]}, ");
    shared(ID, Samples.MEDIUM, "Maven");
    assertThat(plan().risk()).isZero();
    assertThat(open()).containsExactly(ID);
  }

  @Test
  void aRiskAtTheThresholdDrawsAmongAllReplacementsBelowIt() throws IOException {
    accept();
    shared(ID, "", "A", "B");
    assertThat(plan().choices()).isEmpty();
    samples.editPool("threshold: 8", "threshold: 5");
    Plan plan = plan();
    assertThat(choices(plan)).containsExactlyInAnyOrder("0E", "0F", "1E", "1F");
    assertThat(plan.alarms()).isEmpty();
    Random random = new Random(1);
    assertThat(Stream.generate(() -> plan.draw(random)).limit(100).distinct()).hasSize(4);
    assertThat(choices(plan("E"))).containsExactlyInAnyOrder("0F", "1F");
    shared("CVE-2024-0002", Samples.CRITICAL, "F");
    assertThat(choices(plan())).containsExactlyInAnyOrder("0E", "1E");
  }

  @Test
  void withoutAGoodReplacementTheBestIsTakenWithAnAlarm() throws IOException {
    accept();
    samples.editPool("threshold: 8", "threshold: 4");
    shared(ID, Samples.MEDIUM, "A", "B");
    shared("CVE-2024-0003", "", "C", "D");
    assertThat(choices(plan("F"))).containsExactlyInAnyOrder("0E", "1E");
    assertThat(plan().alarms()).singleElement().asString().contains("no single replacement");
    shared(ID, Samples.MEDIUM, "A", "B", "E", "F");
    assertThat(plan().choices()).as("no replacement lowers the risk").isEmpty();
    assertThat(plan().alarms()).singleElement().asString().contains("no suitable replacement");
  }

  @Test
  void severeOpenFlawsAreSolvedByAnotherImageOrANewerBuild() throws IOException {
    samples.feed("x.json", Samples.osv(ID, "2024-06-01", Samples.CRITICAL, false, "C", "F"));
    assertThat(plan().reason()).contains("replica 2 (C)", "mean score");
    assertThat(choices(plan())).containsExactly("2E");
    assertThat(plan("E").alarms()).hasSize(1);
    samples.editPool("{ecosystem: C}", "{ecosystem: C}, {cpe: 'v:p'}");
    samples.editPool("{id: C, built: 2024-01-01", "{id: C, built: 2024-06-02");
    String cve = Samples.cve(ID, "2024-06-01", "v:p", "1", "").replace("4.0", "9.0");
    samples.feed("x.json", Samples.nvd(0, 1, cve));
    assertThat(choices(plan("E", "F"))).containsExactly("2C");
  }

  @Test
  void oldAndUnsupportedReplicasAreReplacedWithoutCrossingTheThreshold() throws IOException {
    accept();
    samples.editPool("image: D, built: 2024-01-01", "image: D, built: 2023-07-01");
    samples.editPool("threshold: 8", "threshold: 5\nmax-age: 367d");
    assertThat(plan().choices()).isEmpty();
    samples.editPool("367d", "366d");
    shared(ID, "", "A", "F");
    assertThat(choices(plan())).containsExactlyInAnyOrder("3D", "3E");
    assertThat(plan("D", "E").choices()).isEmpty();
    samples.editPool("{id: B,", "{id: B, supported-until: 2024-06-30,");
    assertThat(choices(plan())).containsExactly("1E");
    samples.editPool("{id: E,", "{id: E, supported-until: 2024-06-30,");
    assertThat(plan().alarms()).singleElement().asString().contains("no longer supported");
  }

  @Test
  void theBestSetsComeFirst() throws IOException {
    shared(ID, Samples.CRITICAL, "A", "B", "C");
    ImageSets.Ranking ranking = ImageSets.rank(samples.assess(), 4, 4);
    assertThat(ranking.sets()).isEqualTo(15);
    assertThat(ranking.below()).isEqualTo(3);
    assertThat(ranking.best()).map(ImageSets.Rated::risk).containsExactly(0.0, 0.0, 0.0, 9.8);
    assertThatThrownBy(() -> ImageSets.requireSearchable(64, 10)).hasMessageContaining("smaller");
  }

  @Test
  void aReplayByRiskAvoidsImagesThatSharedFlawsBefore() throws IOException {
    samples.feed(
        "x.json",
        Samples.osv(ID, "2024-05-20", Samples.CRITICAL, false, "A", "B")
            + Samples.osv("CVE-2024-0002", "2024-06-10", "", false, "A", "B"));
    List<Flaw> flaws = samples.read().flaws();
    LocalDate june = LocalDate.of(2024, 6, 1);
    Map<Replay.Strategy, Integer> lost =
        new Replay(samples.pool, flaws, 4, 1).play(june, june.plusDays(29), 300);
    assertThat(lost.get(Replay.Strategy.RISK)).isZero();
    assertThat(lost.get(Replay.Strategy.RANDOM)).isBetween(90, 150); // 6 of 15 sets
    assertThat(lost.get(Replay.Strategy.EQUAL)).isBetween(70, 130); // 2 of 6 images
    assertThat(new Replay(samples.pool, flaws, 4, 1).play(june, june.plusDays(29), 300))
        .isEqualTo(lost);
    assertThat(
            new Replay(samples.pool, flaws, 4, 1).play(june.minusDays(31), june.minusDays(1), 300))
        .as("the first shared flaw cannot be foreseen")
        .hasEntrySatisfying(Replay.Strategy.RISK, count -> assertThat(count).isBetween(90, 150));
  }
}
