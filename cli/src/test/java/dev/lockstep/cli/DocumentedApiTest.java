package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The API check covers every class that is named on a page with Java examples. */
class DocumentedApiTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern CODE = Pattern.compile("(?s)```java.*?```|```.*?```|`[^`\n]+`");
  private static final Pattern TYPE = Pattern.compile("\\b[A-Z][a-z]\\w+");
  private static final Pattern PUBLIC = Pattern.compile("(?m)^public ");

  /** Named as source code to read, not to call. */
  private static final Set<String> EXAMPLES = Set.of("OrderingService");

  @Test
  void everyTaughtClassIsCovered() throws IOException {
    List<String> api = Files.readAllLines(ROOT.resolve("checks/api-packages.txt"));
    Set<String> taught = taught();
    Set<String> covered = new HashSet<>(EXAMPLES);
    try (ZipFile baseline = new ZipFile(ROOT.resolve("checks/api-baseline.jar").toFile())) {
      baseline.stream().forEach(type -> covered.add(simpleName(type.getName())));
    }
    Set<String> ours = new HashSet<>();
    for (Path source : files(ROOT, ".*/src/main/java/.*\\.java")) {
      String name = simpleName(source.toString());
      if (taught.contains(name) && PUBLIC.matcher(Files.readString(source)).find()) {
        ours.add(name);
        String qualified = source.toString().replace('/', '.');
        if (api.stream().anyMatch(each -> qualified.contains("." + each + "."))) {
          covered.add(name);
        }
      }
    }
    assertThat(ours).contains("ServiceProxy", "NotaryClient", "ShardedStore");
    ours.removeAll(covered);
    assertThat(ours).as("classes to add to checks/api-packages.txt").isEmpty();
  }

  private static Set<String> taught() throws IOException {
    List<Path> pages = new ArrayList<>(files(ManualPage.DOCS, ".*\\.md"));
    pages.add(ROOT.resolve("README.md"));
    Set<String> names = new HashSet<>();
    for (Path page : pages) {
      String text = Files.readString(page);
      if (text.contains("```java")) {
        CODE.matcher(text)
            .results()
            .map(MatchResult::group)
            .filter(code -> code.startsWith("```java") || !code.startsWith("```"))
            .flatMap(code -> TYPE.matcher(code).results())
            .forEach(name -> names.add(name.group()));
      }
    }
    return names;
  }

  private static List<Path> files(Path folder, String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(path -> path.toString().matches(pattern)).toList();
    }
  }

  private static String simpleName(String file) {
    return file.replaceAll(".*[/$]|\\.\\w+$", "");
  }
}
