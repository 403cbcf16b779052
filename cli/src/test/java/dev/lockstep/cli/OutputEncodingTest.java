package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.OutsideProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands print UTF-8, also in a locale that knows only ASCII. */
@Tag("integration")
@NullMarked
class OutputEncodingTest extends GroupTest {
  @Test
  void resultsAndErrorsKeepTheirLetters() throws Exception {
    startOne("");
    group.ok("kv put @g Zürich 東京");
    assertThat(inAsciiLocale("kv range @g")).contains("Zürich", "東京");

    group.edit("g/client/client.yaml", text -> text + "größe: 1\n");
    assertThat(inAsciiLocale("kv range @g")).contains("there is no key größe");
  }

  private String inAsciiLocale(String line) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(group.arguments(line));
    Path output = group.path("output");
    Process process =
        OutsideProgram.start(output, Map.of("LC_ALL", "C"), command.toArray(String[]::new));
    try {
      process.waitFor();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }
}
