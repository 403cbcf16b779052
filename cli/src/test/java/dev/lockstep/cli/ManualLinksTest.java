package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links to headings resolve, and the overviews are complete. TidyTest checks links to files. */
class ManualLinksTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:\\s]*)#([^)]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  @Test
  void everyAnchorNamesAHeading() throws IOException {
    List<String> dead = new ArrayList<>();
    int checked = 0;
    for (Path page :
        Stream.concat(pages(ROOT, 1).stream(), pages(ManualPage.DOCS, 2).stream()).toList()) {
      for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        checked++;
        if (!Files.exists(target) || !anchors(target).contains(link.group(2))) {
          dead.add(page + ": " + link.group(1) + "#" + link.group(2));
        }
      }
    }
    assertThat(checked).isPositive();
    assertThat(dead).isEmpty();
  }

  @Test
  void theIndexLinksToEveryPage() throws IOException {
    assertThat(ManualPage.read("README.md").text())
        .contains(
            pages(ManualPage.DOCS, 2).stream()
                .filter(page -> !page.endsWith("README.md"))
                .map(page -> "(" + ManualPage.DOCS.relativize(page) + ")")
                .toList());
  }

  @Test
  void theOverviewsNameEveryModuleAndApplication() throws IOException {
    String architecture = Files.readString(ROOT.resolve("ARCHITECTURE.md"));
    List<String> modules =
        Pattern.compile("(?m)^    <module>(.*)</module>")
            .matcher(Files.readString(ROOT.resolve("pom.xml")))
            .results()
            .map(found -> "`" + found.group(1).replaceFirst("^(apps/\\w+)/.*", "$1/*") + "`")
            .toList();
    assertThat(architecture).contains(modules);
    assertThat(Files.readString(ROOT.resolve("README.md")))
        .contains(Applications.all().stream().map(each -> "lockstep " + each.name()).toList());
  }

  @Test
  void theOverviewNamesEveryPackageOfTheProtocol() throws IOException {
    try (Stream<Path> entries =
        Files.list(ROOT.resolve("lib/protocol/src/main/java/dev/lockstep/protocol"))) {
      assertThat(Files.readString(ROOT.resolve("ARCHITECTURE.md")))
          .contains(
              entries
                  .filter(Files::isDirectory)
                  .map(each -> "`" + each.getFileName() + "`")
                  .toList());
    }
  }

  private static List<Path> pages(Path folder, int depth) throws IOException {
    try (Stream<Path> files = Files.walk(folder, depth)) {
      return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
    }
  }

  private static String prose(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?ms)^ *```.*?^ *```", "");
  }

  /** As GitHub makes them: lower case, no punctuation, and dashes for spaces. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(found -> found.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-'))
        .toList();
  }
}
