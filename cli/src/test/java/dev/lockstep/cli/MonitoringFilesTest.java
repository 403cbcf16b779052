package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alert rules and the dashboard in {@code deploy} fit what a replica publishes. */
@Tag("integration")
class MonitoringFilesTest {
  private static final Path ALERTS = Path.of("../deploy/prometheus/alerts.yaml");
  private static final Path DASHBOARD = Path.of("../deploy/grafana/dashboard.json");

  /** A metric, with the matcher for its label {@code event} if it has one. */
  private static final Pattern SERIES = Pattern.compile("lockstep_\\w+(?:\\{event=\"\\w+\")?");

  @TempDir Path folder;

  @Test
  void aReplicaPublishesEverySeriesThatTheyUse() throws IOException {
    String published;
    try (TestGroup group = new TestGroup(folder)) {
      group.init("--replicas 1");
      group.ok("up @g --service kv");
      URI metrics = URI.create("http://127.0.0.1:" + (group.basePort() + 2) + "/metrics");
      try (InputStream in = metrics.toURL().openStream()) {
        published = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    }
    List<String> used =
        SERIES
            .matcher(Files.readString(ALERTS) + String.join("\n", dashboardQueries()))
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(used)
        .hasSizeGreaterThan(20)
        .allSatisfy(series ->
            assertThat(published).containsPattern("\n" + Pattern.quote(series) + "[ {,}]"));
  }

  @Test
  void promtoolAcceptsTheQueriesAndTheAlertsPassTheirTests() throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, "promtool"))),
        "promtool is not installed");
    promtool("test", ALERTS.resolveSibling("alerts-test.yaml"));

    // JSON is YAML.
    List<Map<String, String>> rules =
        dashboardQueries().stream().map(query -> Map.of("record", "panel", "expr", query)).toList();
    Path file = folder.resolve("dashboard-rules.yaml");
    new ObjectMapper()
        .writeValue(
            file.toFile(), Map.of("groups", List.of(Map.of("name", "panels", "rules", rules))));
    promtool("check", file);
  }

  private static List<String> dashboardQueries() throws IOException {
    return new ObjectMapper().readTree(DASHBOARD.toFile()).findValuesAsText("expr");
  }

  private static void promtool(String command, Path file) throws Exception {
    Process process =
        new ProcessBuilder("promtool", command, "rules", file.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
