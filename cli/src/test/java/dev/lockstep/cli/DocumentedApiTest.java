package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The API check covers every class that the manual or HACKING.md teaches. */
class DocumentedApiTest {
  private static final Path ROOT = Path.of("..");
  private static final Path BASELINE = ROOT.resolve("checks/api-baseline.jar");
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\n]+`");
  private static final Pattern QUALIFIED = Pattern.compile("dev\\.lockstep\\.[\\w.]+");
  private static final Pattern TYPE = Pattern.compile("(?<!\\w-)\\b[A-Z]\\w+");
  private static final Pattern PUBLIC = Pattern.compile("(?m)^public ");

  /** These pages and sections point into the source code, and teach no calls. */
  private static final Pattern INTERNAL_PAGE =
      Pattern.compile(".*/docs/(internals/.*|protocol\\.md|applications/fabric-rules\\.md)");

  private static final Pattern INTERNAL_SECTION =
      Pattern.compile("(?ms)^## (Glossary|Where to change what)$.*?(?=^## |\\z)");

  /** Classes below {@code dev.lockstep} whose names appear elsewhere. */
  private static final Set<String> NOT_TAUGHT =
      Set.of(
          // Named as source code to read.
          "fabric.consortium.Directory",
          "fabric.node.OrderingService",
          // The manual means the ledger's class of this name.
          "network.Admission",
          // For the tests of this repository.
          "testsupport.Await",
          "testsupport.Sizes",
          // The tables of versions, to read.
          "api.ExecutionRule",
          "apps.contract.wasm.Rules",
          "apps.etcd.store.EtcdRule",
          "apps.secret.SecretRule",
          "fabric.OrderingRule",
          "protocol.view.GroupRule",
          // The page means something else of the same name.
          "apps.etcd.store.EventReader",
          "fabric.RefusedException",
          "fabric.consortium.Outcome",
          "fabric.folder.Endpoints",
          "fabric.ledger.Ledger",
          "fabric.msp.Role",
          "network.Trust",
          "protocol.client.ReplyComparator",
          "protocol.client.ReplyExtractor",
          "protocol.message.Outcome",
          "protocol.replica.admission.Admission",
          "protocol.replica.kernel.Outbox",
          "protocol.replica.kernel.Timers",
          "protocol.rules.Rules",
          "protocol.view.Names",
          "sql.bench.Bank",
          "sql.history.Event",
          "sql.history.Outcome",
          "storage.Environment");

  private static List<String> api;

  @BeforeAll
  static void readApi() throws IOException {
    api =
        Files.readAllLines(ROOT.resolve("checks/api-packages.txt")).stream()
            .filter(line -> !line.startsWith("!"))
            .toList();
  }

  @Test
  void everyTaughtClassIsCovered() throws IOException {
    Map<String, Path> pages = pagesByName();
    Map<String, Path> taught = new TreeMap<>();
    for (Path source : files(ROOT, ".*/src/main/java/dev/lockstep/.*\\.java")) {
      String type =
          source.toString().replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
      Path page = pages.get(type.substring(type.lastIndexOf('.') + 1));
      if (page != null && PUBLIC.matcher(Files.readString(source)).find()) {
        taught.put(type, page);
      }
    }
    assertThat(taught)
        .containsKeys(
            "dev.lockstep.client.ServiceProxy",
            "dev.lockstep.apps.secret.SecretClient",
            "dev.lockstep.cli.GroupExtension");
    NOT_TAUGHT.forEach(type -> taught.remove("dev.lockstep." + type));
    try (ZipFile baseline = new ZipFile(BASELINE.toFile())) {
      taught
          .keySet()
          .removeIf(type ->
              isListed(type) || baseline.getEntry(type.replace('.', '/') + ".class") != null);
    }
    assertThat(taught).as("classes to add to checks/api-packages.txt, or to NOT_TAUGHT").isEmpty();
  }

  /** The list alone protects nothing, because japicmp reads only the baseline. */
  @Test
  void theBaselineHasEveryListedClassOfTheRelease() throws IOException {
    List<String> listed = Files.readAllLines(ROOT.resolve("checks/api-packages.txt"));
    try (ZipFile baseline = new ZipFile(BASELINE.toFile())) {
      byte[] leftOut = baseline.getInputStream(baseline.getEntry("left-out.txt")).readAllBytes();
      assertThat(new String(leftOut, StandardCharsets.UTF_8).lines())
          .isNotEmpty()
          .filteredOn(type -> isListed(type) && !listed.contains("!" + type))
          .as("classes that checks/api-baseline.jar lacks; write it again from the last release")
          .isEmpty();
    }
  }

  @Test
  void thePromisedApiIsTheCheckedOne() throws IOException {
    assertThat(
            Files.readAllLines(ROOT.resolve("docs/operate/deployment.md")).stream()
                .filter(line -> line.startsWith("| `lockstep-"))
                .flatMap(row -> found(QUALIFIED, row)))
        .containsExactlyInAnyOrderElementsOf(api);
    assertThat(Files.readString(ROOT.resolve("CONTRIBUTING.md")))
        .contains("[API](docs/operate/deployment.md#the-library)");
  }

  private static boolean isListed(String type) {
    return api.stream().anyMatch(name -> (type.replace('$', '.') + ".").startsWith(name + "."));
  }

  /** Each simple name that is written as code, with a page that has it. */
  private static Map<String, Path> pagesByName() throws IOException {
    List<Path> pages = new ArrayList<>(files(ManualPage.DOCS, ".*\\.md"));
    pages.removeIf(page -> INTERNAL_PAGE.matcher(page.toString()).matches());
    pages.add(ROOT.resolve("README.md"));
    pages.add(ROOT.resolve("HACKING.md"));
    Map<String, Path> names = new HashMap<>();
    for (Path page : pages) {
      String text = INTERNAL_SECTION.matcher(Files.readString(page)).replaceAll("");
      Stream<String> java =
          found(CODE, text).filter(code -> code.startsWith("```java") || !code.startsWith("```"));
      Stream.concat(java, found(QUALIFIED, text))
          .flatMap(code -> found(TYPE, code))
          .forEach(name -> names.put(name, page));
    }
    return names;
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }

  private static List<Path> files(Path folder, String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(path -> path.toString().matches(pattern)).toList();
    }
  }
}
