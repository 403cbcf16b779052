package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Only a table says what a version of the rules or of a bundled service changes. */
class VersionTablesTest {
  private static final Path ROOT = Path.of("..");

  private static final String VERSION = "\\b(?:get)?(?:[rR]ules|[sS]ervice)Version(?:\\(\\))?";
  private static final String OPERATOR = "\\s*(?:[<>]=?|[=!]=)\\s*";
  private static final String CONSTANT = "(?:\\d|(?:\\w+\\.)?[A-Z][A-Z_\\d]+\\b)";
  private static final String NAMED = "RulesVersion\\.(?:FIRST|SECOND|THIRD|FOURTH|FIFTH|V\\d)";

  /** A comparison of a version with a constant, or any comparison with a named version. */
  private static final Pattern COMPARISON =
      Pattern.compile(
          String.join(
              "|",
              VERSION + OPERATOR + CONSTANT,
              OPERATOR + NAMED,
              NAMED + OPERATOR,
              "includes\\(" + NAMED));

  private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\n]*");

  /** The tables, and the readers of the formats that hold a version. */
  private static final Pattern ALLOWED =
      Pattern.compile(
          ".*/(GroupRule|ExecutionRule|EtcdRule|SecretRule|RulesVersion|Extensions|ViewChange|ReservedParameters)\\.java");

  /**
   * SQL's reader has the versions of earlier releases. The examples show how a user's service
   * compares its own version.
   */
  private static final Pattern SOURCE =
      Pattern.compile(
          "\\.\\./(?!apps/sql/reader/|examples/|testing/simulator/).*/src/main/java/.*\\.java");

  @Test
  void nothingElseComparesAVersion() throws IOException {
    List<String> found = new ArrayList<>();
    List<Path> sources;
    try (Stream<Path> all = Files.walk(ROOT)) {
      sources = all.filter(path -> SOURCE.matcher(path.toString()).matches()).toList();
    }
    for (Path source : sources) {
      if (!ALLOWED.matcher(source.toString()).matches()) {
        COMPARISON
            .matcher(COMMENT.matcher(Files.readString(source)).replaceAll(""))
            .results()
            .forEach(each -> found.add(source.getFileName() + ": " + each.group()));
      }
    }
    assertThat(sources).hasSizeGreaterThan(1000);
    assertThat(found).as("give each of these a name in its table").isEmpty();
  }
}
