package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test that CI leaves out is run by a suite of {@code .ci/suites.txt}. */
@Tag("integration")
class SlowSuitesTest {
  private static final Path ROOT = Path.of("..");

  @ParameterizedTest
  @CsvSource({
    "Tag[(][^)]*(?i:slow), slow|every",
    "Tag[(].release, release|every",
    "Sizes[.]of, large"
  })
  void everySlowTestBelongsToASuite(String mark, String kinds) throws IOException {
    List<String> steps = Files.readAllLines(ROOT.resolve(".ci/suites.txt"));
    List<Path> all = new ArrayList<>();
    List<Path> leftOut = new ArrayList<>();
    for (String module : modules()) {
      for (Path test : slowTests(ROOT.resolve(module).resolve("src/test/java"), mark)) {
        all.add(test);
        if (steps.stream().noneMatch(step -> runs(step, kinds, module, test))) {
          leftOut.add(test);
        }
      }
    }
    assertThat(all).hasSizeGreaterThan(10);
    assertThat(leftOut).as("slow tests that .ci/suites.txt does not run").isEmpty();
  }

  private static List<String> modules() throws IOException {
    return Pattern.compile("<module>(.*)</module>")
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(module -> module.group(1))
        .toList();
  }

  private static boolean runs(String step, String kinds, String module, Path test) {
    List<String> words = List.of(step.strip().split("\\s+"));
    if (step.contains(module) && words.contains("-Dtest=" + name(test))) {
      return true;
    }
    return name(test).endsWith("Test")
        && words.get(0).matches(kinds)
        && words.get(1).equals(module)
        && words.stream()
            .skip(2)
            .filter(word -> !word.startsWith("-"))
            .map(word -> test.getFileSystem().getPathMatcher("glob:**/" + word + ".java"))
            .anyMatch(pattern -> pattern.matches(test));
  }

  /** The concrete classes that have the tag, or get it from a supertype or an annotation. */
  private static List<Path> slowTests(Path folder, String mark) throws IOException {
    Map<Path, String> sources = new HashMap<>();
    try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        sources.put(file, Files.readString(file));
      }
    }
    List<Path> slow = new ArrayList<>();
    addMatches(sources, Pattern.compile(mark), slow);
    for (int i = 0; i < slow.size(); i++) {
      String use = "(?:extends |implements [^{]*|@)\\b" + name(slow.get(i)) + "\\b(?!\\.)";
      addMatches(sources, Pattern.compile(use), slow);
    }
    slow.removeIf(file ->
        sources.get(file).matches("(?s).*(abstract class|interface) " + name(file) + " .*"));
    return slow;
  }

  private static void addMatches(Map<Path, String> sources, Pattern pattern, List<Path> found) {
    sources.forEach((file, text) -> {
      if (!found.contains(file) && pattern.matcher(text).find()) {
        found.add(file);
      }
    });
  }

  private static String name(Path source) {
    return source.getFileName().toString().replace(".java", "");
  }
}
