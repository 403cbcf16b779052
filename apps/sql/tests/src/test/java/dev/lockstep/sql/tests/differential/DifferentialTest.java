package dev.lockstep.sql.tests.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Generated statements give the plain engine's answer on a group, or are refused with 0A000. */
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class DifferentialTest {
  /** A server that refused or failed most statements would pass every comparison. */
  private static final double REFUSED_MAX = 0.15;

  private static final double ERRORS_MAX = 0.25;

  @TempDir Path folder;

  /** Takes its settings from system properties; see {@link Settings}. */
  @Test
  @Tag("slow")
  void longRun() throws SQLException {
    run(Settings.fromProperties(10_000, 600));
  }

  /** Replays the file {@code differential.script}, as written after a failure. */
  @Test
  @EnabledIfSystemProperty(named = "differential.script", matches = ".+")
  @Tag("slow")
  void replay() throws SQLException, IOException {
    List<String> lines = Files.readAllLines(Path.of(System.getProperty("differential.script")));
    Report report = new Report(new Settings(0, lines.size(), lines.size(), 1, true));
    try (Engines engines = new Engines(folder);
        Connection plain = engines.plain("plain");
        Group group = new Group(engines)) {
      Comparison both = new Comparison(plain, group, report);
      both.reportingFailures(() -> Script.replay(lines, both));
    }
    assertThat(report.failureKinds()).isEmpty();
  }

  private void run(Settings settings) throws SQLException {
    try (Engines engines = new Engines(folder)) {
      Report report = Workload.run(engines, Group::new, settings);
      System.out.println(report);
      assertThat(report.failureKinds()).isEmpty();
      assertThat(report.refusedShare()).as("share refused").isLessThan(REFUSED_MAX);
      assertThat(report.errorShare()).as("share that fails on both sides").isLessThan(ERRORS_MAX);
    }
  }
}
