package dev.lockstep.sql.tests.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.server.engine.Dialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated statements give the plain engine's answer on a group, or are refused with 0A000. */
@Tag("integration")
class DifferentialTest {
  /** A server that refused or failed most statements would pass every comparison. */
  private static final double REFUSED_MAX = 0.15;

  private static final double ERRORS_MAX = 0.25;

  @TempDir Path folder;

  @Test
  void shortRun() throws SQLException {
    run(Dialect.H2, new Settings(1, 250, 250, 150, false));
  }

  /** Takes its settings from system properties; see {@link Settings}. */
  @ParameterizedTest
  @MethodSource("dev.lockstep.sql.tests.differential.Settings#dialects")
  @Tag("slow")
  void longRun(Dialect dialect) throws SQLException {
    run(dialect, Settings.fromProperties(10_000, 600));
  }

  /** Replays the file {@code differential.script}, as written after a failure. */
  @ParameterizedTest
  @MethodSource("dev.lockstep.sql.tests.differential.Settings#dialects")
  @EnabledIfSystemProperty(named = "differential.script", matches = ".+")
  @Tag("slow")
  void replay(Dialect dialect) throws SQLException, IOException {
    List<String> lines = Files.readAllLines(Path.of(System.getProperty("differential.script")));
    Report report = new Report(dialect, new Settings(0, lines.size(), lines.size(), 1, true));
    try (Engines engines = new Engines(dialect, folder);
        Connection plain = engines.plain("plain");
        Group group = new Group(engines)) {
      Comparison both = new Comparison(plain, group, report, dialect);
      both.reportingFailures(() -> Script.replay(lines, both));
    }
    assertThat(report.failureKinds()).isEmpty();
  }

  private void run(Dialect dialect, Settings settings) throws SQLException {
    try (Engines engines = new Engines(dialect, folder)) {
      Report report = Workload.run(engines, Group::new, settings);
      System.out.println(report);
      assertThat(report.failureKinds()).isEmpty();
      assertThat(report.refusedShare()).as("share refused").isLessThan(REFUSED_MAX);
      assertThat(report.errorShare()).as("share that fails on both sides").isLessThan(ERRORS_MAX);
    }
  }
}
