package dev.lockstep.cli.diversity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The subcommands that need no group. */
class DiversityCommandsTest {
  @TempDir private Path folder;
  private DiversityFiles files;

  @BeforeEach
  void begin() throws IOException {
    files = new DiversityFiles(folder);
  }

  @Test
  void aSharedFlawShowsInEveryReport() throws Exception {
    assertThat(files.run(0, "check")).contains("No known flaw", "fewer than 20", "no KEV");
    assertThat(files.run(0, "plan")).contains("No replacement is due");
    files.publish("CVE-2099-0001", "A", "B");

    assertThat(files.run(1, "check")).contains("CVE-2099-0001", "0 (A), 1 (B)");
    assertThat(files.json("check").at("/open/0/replicas")).hasToString("[0,1]");
    assertThat(files.run(0, "plan")).contains("replica 0 (A) -> E", "one of 4");
    assertThat(files.json("plan").path("choices")).hasSize(4);
    assertThat(files.run(0, "plan --replicas 4")).contains("9 of 15 sets");
    assertThat(files.json("plan --replicas 5").at("/best/2/risk").asDouble()).isEqualTo(5.3);
    assertThat(files.run(0, "assess --svg @map.svg")).contains("CVE-2099-0001", "is 5.30");
    JsonNode assessed = files.json("assess");
    assertThat(assessed.at("/pairs/0/images")).hasToString("[\"A\",\"B\"]");
    assertThat(assessed.path("risk").asDouble()).isEqualTo(5.3);
    assertThat(assessed.path("warnings")).hasSize(2);
    assertThat(folder.resolve("map.svg")).content().contains(">5.3<", ">F<");

    files.publish("CVE-2099-0001", "E", "F");
    assertThat(files.run(1, "plan")).contains("ALARM");
  }

  @Test
  void aReplayPrintsEachMonth() throws IOException {
    String replay = "replay --from 2024-01-15 --to 2024-02-10 --runs 5";
    assertThat(files.run(0, replay)).contains("2024-01", "2024-02", "by risk");
    assertThat(files.json(replay).at("/months/1/month").asText()).isEqualTo("2024-02");
  }

  @ParameterizedTest
  @CsvSource({
    "assess --on 2024-02-30, not a valid date", "assess --on 2099-01-01, is stale",
    "assess --svg @pool.yaml, must end in .svg", "plan --replicas 7, the pool has 6",
    "plan --replicas 0, --replicas is 0", "check --max-feed-age -1, negative",
    "replay --from 2024-02-01 --to 2024-01-01, after --from", "rotate @g, not a cluster folder",
    "rotate @g --apply --propose @p, not both", "rotate @g --cancel, needs --apply"
  })
  void badInputExitsWithTwo(String line, String message) {
    assertThat(files.run(2, line)).contains(message);
  }

  @Test
  void aBrokenFeedGivesOneLineAndNoResult() throws IOException {
    Files.writeString(folder.resolve("feeds/osv.jsonl"), "{\"id\": ", StandardOpenOption.APPEND);
    assertThat(files.run(2, "check")).hasLineCount(1).contains("osv.jsonl, line 7");
  }
}
