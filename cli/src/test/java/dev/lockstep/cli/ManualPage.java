package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page of the manual, or one chapter of it. */
record ManualPage(String text) {
  static final Path DOCS = Path.of("..", "docs");

  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  static ManualPage read(String name) throws IOException {
    return new ManualPage(Files.readString(DOCS.resolve(name)));
  }

  /** The text under a second-level heading. */
  ManualPage chapter(String heading) {
    int start = text.indexOf("\n## " + heading + "\n");
    assertThat(start).as("the heading '%s'", heading).isNotNegative();
    int end = text.indexOf("\n## ", start + 1);
    return new ManualPage(text.substring(start, end < 0 ? text.length() : end));
  }

  /** The cells of each table row. */
  List<List<String>> rows() {
    return text.lines()
        .filter(line -> line.startsWith("| "))
        .map(line -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList())
        .toList();
  }

  /** The code spans in the first column of the tables. */
  List<String> names() {
    return rows().stream().flatMap(row -> code(row.get(0)).stream()).toList();
  }

  static List<String> code(String cell) {
    return CODE.matcher(cell).results().map(found -> found.group(1)).toList();
  }
}
