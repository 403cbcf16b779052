package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every command line in the README and the operating guide is one that {@code lockstep} accepts.
 * {@link OperatingGuideTest} runs those that operate a cluster.
 */
class ReadmeTest {
  /** Up to a comment, the end of inline code, or the next command of a shell. */
  private static final Pattern COMMAND = Pattern.compile("\\./lockstep\\s+([^#`;&|>\\n]+)");

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/operate/operating.md", "docs/operate/security.md"})
  void commandsAndOptionsExist(String page) throws IOException {
    List<String> lines =
        COMMAND
            .matcher(Files.readString(Path.of("..", page)))
            .results()
            .map(found -> found.group(1).strip())
            .distinct()
            .toList();
    assertThat(lines).hasSizeGreaterThan(5);
    for (String line : lines) {
      String[] words = line.replaceAll("\\$\\w+", "0").replaceAll("\"[^\"]*\"", "text").split(" +");
      assertThatCode(() -> Main.commandLine(words).parseArgs(words))
          .as(line)
          .doesNotThrowAnyException();
    }
  }
}
