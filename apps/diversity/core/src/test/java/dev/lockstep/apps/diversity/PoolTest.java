package dev.lockstep.apps.diversity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.diversity.pool.Journal;
import dev.lockstep.apps.diversity.pool.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolTest {
  private Samples samples;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    samples = new Samples(folder);
    samples.letters("ABCDE", "ABCD", "threshold: 8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          threshold: 8 | treshold: 8 | there is no key treshold
          threshold: 8 | threshold: 8,5 | threshold is "8,5" but must be a number
          threshold: 8 | threshold: 0 | above 0
          threshold: 8 | max-age: 90 | max-age is 90 but must be a number with the unit
          {id: E | {id: A | images[4].id is "A" but must be unique
          {id: E | {id: --rm | images[4].id
          {id: 3 | {id: 2 | replicas[3].id is 2 but must be unique
          image: D | image: X | one of A, B, C, D, E
          D, built: 2024-01-01} | D} | replicas[3].built is missing
          D, built: 2024-01-01} | D, built: 2024-02-01} | no later than its image
          E, built: 2024-01-01 | E, built: 2042-01-01 | today or earlier
          E, built: 2024-01-01 | E, built: 01/02/2024 | a date like
          [{ecosystem: E}] | [] | at least one part
          {ecosystem: E} | {ecosystem: E, package: x} | no key images[4].parts[0].package
          {ecosystem: E} | {ecosystem: E, packages: "a, b"} | one package name
          {ecosystem: E} | {ecosystem: E, packages: []} | at least one entry
          {ecosystem: E} | {ecosystem: E, packages: {a: "1"}} | order of versions in e is unknown
          {ecosystem: E} | {ecosystem: Debian, packages: {a: 1.10}} | put it in quotes
          {ecosystem: E} | {ecosystem: Alpine, packages: {a: 1.2-3}} | as apk writes it
          {ecosystem: E} | {ecosystem: Debian, packages: {linux-signed-amd64: 6.1.1+1}} | also names linux
          threshold: 8 | accept: [{id: X, until: 2025-01-01}] | accept[0].reason is missing
          threshold: 8 | accept: [{id: X, reason: y}] | accept[0].until is missing
          threshold: 8 | min-score: 70 | from 0 to 10
          {ecosystem: E} | {cpe: "v:p", version: 14.10} | put it in quotes
          {ecosystem: E} | {cpe: "cpe:2.3:o:v:p"} | vendor:product
          """)
  void aMistakeIsNamed(String from, String to, String message) {
    assertThatThrownBy(() -> samples.editPool(from, to))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("pool.yaml", message);
  }

  private Journal replace(int old, String oldImage, int fresh, String image) throws IOException {
    LocalDate built = LocalDate.of(2024, 1, 1);
    Journal.Replacement job =
        new Journal.Replacement(
            new Journal.Installation(old, oldImage, built),
            new Journal.Installation(fresh, image, built),
            Instant.parse("2024-06-01T10:00:00Z"));
    Journal journal = Journal.read(samples.pool).begin("group", job).at(Journal.Step.STOPPING, job);
    journal.write(samples.pool);
    assertThat(Journal.read(samples.pool)).isEqualTo(journal);
    return journal;
  }

  @Test
  void theJournalChangesTheMembersAndQuarantinesUntilARebuild() throws IOException {
    replace(0, "A", 4, "E");
    Journal journal = replace(4, "E", 5, "A");
    assertThat(journal.members(samples.pool)).map(Member::id).containsExactly(1, 2, 3, 5);
    assertThat(journal.isQuarantined(samples.image("E"))).isTrue();
    assertThat(journal.isQuarantined(samples.image("B"))).isFalse();
    samples.editPool("{id: E, built: 2024-01-01", "{id: E, built: 2024-01-02");
    assertThat(journal.isQuarantined(samples.image("E"))).isFalse();
    samples.editPool("{id: 0,", "{id: 9,");
    assertThat(journal.members(samples.pool)).map(Member::id).containsExactly(1, 2, 3, 9);
  }

  @Test
  void aDamagedOrNewerJournalIsRefused() throws IOException {
    replace(0, "A", 4, "E");
    Path file = Journal.file(samples.pool);
    String text = Files.readString(file);
    for (String bad : List.of("", text.substring(0, 80), text.replaceFirst(": 1,", ": 2,"))) {
      Files.writeString(file, bad);
      assertThatThrownBy(() -> Journal.read(samples.pool)).hasMessageContaining("pool.journal");
    }
  }
}
