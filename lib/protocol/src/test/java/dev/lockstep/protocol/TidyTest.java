package dev.lockstep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads the whole repository as text and keeps it tidy: what a comment cites is there, what a
 * document says of the code is so, and every package says what it is.
 */
class TidyTest {
  private static final Path ROOT = root();
  private static final Map<Path, String> SOURCES = read(path -> path.toString().endsWith(".java"));
  private static final Map<Path, String> DOCUMENTS = read(path -> path.toString().endsWith(".md"));
  private static final String PROTOCOL = DOCUMENTS.get(Path.of("docs/protocol.md"));

  private static final Pattern COMMENT = Pattern.compile("//.*|/\\*(?s:.*?)\\*/");
  private static final Pattern RULES =
      Pattern.compile("RULES(?:\\s|\\*)+(\\d+(?:(?:, | and | to |-)\\d+)*)");
  private static final Pattern TRACE = Pattern.compile("\\b[FST]\\d{1,2}\\b");

  private static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("lockstep"))) {
      folder = folder.getParent();
    }
    return folder;
  }

  private static Map<Path, String> read(Predicate<Path> wanted) {
    try (Stream<Path> files = Files.walk(ROOT)) {
      TreeMap<Path, String> texts = new TreeMap<>();
      for (Path file : files.filter(Files::isRegularFile).filter(wanted).toList()) {
        Path path = ROOT.relativize(file);
        if (!path.toString().matches("(?:.*/)?(?:target|node_modules|\\.git)/.*")) {
          texts.put(path, Files.readString(file));
        }
      }
      return texts;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<MatchResult> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results();
  }

  private static String comments(String source) {
    return matches(COMMENT, source).map(MatchResult::group).collect(Collectors.joining("\n"));
  }

  /** The cells of the rows of the tables whose first header cell is this. */
  private static List<List<String>> rows(String document, String header) {
    List<List<String>> rows = new ArrayList<>();
    boolean inside = false;
    for (String line : document.split("\n")) {
      if (!line.startsWith("|")) {
        inside = false;
      } else if (line.startsWith("| " + header + " |")) {
        inside = true;
      } else if (inside && !line.startsWith("| ---")) {
        rows.add(Stream.of(line.substring(1).split("\\|")).map(String::strip).toList());
      }
    }
    assertThat(rows).as("the table of '%s' in docs/protocol.md", header).isNotEmpty();
    return rows;
  }

  @Test
  void everyCitedRuleIsThere() {
    Set<String> rules =
        matches(Pattern.compile("(?m)^### Rule (\\d+): "), PROTOCOL)
            .map(found -> found.group(1))
            .collect(Collectors.toSet());
    assertThat(rules).hasSizeGreaterThan(30);
    List<String> dangling = new ArrayList<>();
    texts((path, text) ->
        matches(RULES, text)
            .flatMap(found -> matches(Pattern.compile("\\d+"), found.group(1)))
            .filter(number -> !rules.contains(number.group()))
            .forEach(number -> dangling.add(path + ": RULES " + number.group())));
    assertThat(dangling).isEmpty();
  }

  @Test
  void everyCitedTraceIsThereAndItsTestExists() {
    Set<String> traces = new TreeSet<>();
    Set<String> classes =
        SOURCES.keySet().stream()
            .map(path -> path.getFileName().toString().replace(".java", ""))
            .collect(Collectors.toSet());
    List<String> wrong = new ArrayList<>();
    for (List<String> row : rows(PROTOCOL, "trace")) {
      traces.add(row.get(0));
      if (!row.get(2).startsWith("with ")) {
        Stream.of(row.get(2).split(", "))
            .filter(test -> !classes.contains(test))
            .forEach(test -> wrong.add("docs/protocol.md: " + row.get(0) + " names " + test));
      }
    }
    SOURCES.forEach((path, text) ->
        matches(TRACE, comments(text))
            .map(MatchResult::group)
            .filter(code -> !traces.contains(code))
            .forEach(code -> wrong.add(path + ": trace " + code)));
    matches(TRACE, PROTOCOL)
        .map(MatchResult::group)
        .filter(code -> !traces.contains(code))
        .forEach(code -> wrong.add("docs/protocol.md: trace " + code));
    assertThat(wrong).isEmpty();
  }

  @Test
  void everyWaitHasTestsThatExist() {
    Set<String> files =
        SOURCES.keySet().stream()
            .map(path -> path.getFileName().toString())
            .collect(Collectors.toSet());
    assertThat(rows(PROTOCOL, "wait"))
        .isNotEmpty()
        .flatMap(row -> List.of(row.get(3).split(", ")))
        .allMatch(test -> files.contains(test + ".java"));
  }

  @Test
  void everyAttackIsAnsweredByTestsThatExist() {
    List<String> wrong = new ArrayList<>();
    for (List<String> row : rows(PROTOCOL, "attack")) {
      for (String test : row.get(2).split(", ")) {
        String[] parts = test.split("#");
        if (parts.length != 2 || !source(parts[0] + ".java").contains("void " + parts[1] + "(")) {
          wrong.add(row.get(0) + " names " + test);
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void everyMessageHasItsRowItsHandlerAndATest() {
    String messages = source("Message.java");
    Set<String> declared =
        matches(
                Pattern.compile(
                    "record (\\w+)\\([^{]*?implements\\s+(?:ReplicaMessage|\\w+Message)"),
                messages)
            .map(found -> found.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    matches(
            Pattern.compile("interface Separate extends ReplicaMessage\\s+permits ([^{]+) \\{"),
            messages)
        .forEach(found -> declared.addAll(List.of(found.group(1).split(",\\s+"))));
    assertThat(declared).hasSizeGreaterThan(20);
    List<String> wrong = new ArrayList<>();
    String inbox = source("protocol/replica/Inbox.java");
    String assembly = source("replica/Assembly.java");
    Set<String> described = new TreeSet<>();
    for (List<String> row : rows(PROTOCOL, "message")) {
      String message = row.get(0);
      described.add(message);
      String name = "on" + message;
      for (String handler : row.get(3).replace("`", "").split(", ")) {
        boolean exists =
            !source(handler + ".java").isEmpty() && assembly.contains("  final " + handler + " ");
        if (!inbox.contains("void " + name + "(") || !(exists || handler.equals("none"))) {
          wrong.add("Inbox." + name + " does not lead to " + handler);
        }
      }
      Pattern use = Pattern.compile("\\b" + message + "\\b");
      boolean tested =
          SOURCES.entrySet().stream()
              .filter(
                  file -> file.getKey().toString().matches("\\w+/(protocol|simulator)/src/test/.*"))
              .anyMatch(file -> use.matcher(file.getValue()).find());
      if (!tested) {
        wrong.add("no test of protocol or simulator knows " + message);
      }
    }
    assertThat(described).isEqualTo(declared);
    assertThat(wrong).isEmpty();
  }

  private static String source(String name) {
    return SOURCES.entrySet().stream()
        .filter(file -> file.getKey().endsWith(name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("");
  }

  @Test
  void everyPackageSaysWhatItIs() {
    Set<Path> packages = new TreeSet<>();
    SOURCES.keySet().stream()
        .filter(path -> path.toString().contains("/src/main/"))
        .forEach(path -> packages.add(path.getParent()));
    assertThat(packages)
        .allSatisfy(folder -> assertThat(SOURCES).containsKey(folder.resolve("package-info.java")));
  }

  /** They have no parent here, so "mvn versions:set" does not reach them. */
  @Test
  void theExamplesUseThisVersion() throws IOException {
    String version =
        matches(
                Pattern.compile("<version>(.*)</version>"),
                Files.readString(ROOT.resolve("pom.xml")))
            .findFirst()
            .orElseThrow()
            .group(1);
    try (Stream<Path> entries = Files.list(ROOT.resolve("examples"))) {
      assertThat(entries.map(entry -> entry.resolve("pom.xml")).filter(Files::exists))
          .isNotEmpty()
          .allSatisfy(pom ->
              assertThat(Files.readAllLines(pom))
                  .filteredOn(line -> line.contains("<lockstep.version>"))
                  .map(String::strip)
                  .containsExactly("<lockstep.version>" + version + "</lockstep.version>"));
    }
  }

  @Test
  void noRulerWasWrapped() {
    Pattern alone = Pattern.compile("(?m)^\\s*// -{5,}$");
    assertThat(having(alone)).isEmpty();
  }

  @Test
  @Tag("integration")
  void nothingIsCitedThatIsNotHere() {
    Pattern elsewhere =
        Pattern.compile("\\bPROTOCOL \\d|SYNC\\.md|\\bDESIGN (?:section )?\\d|RULES\\.md");
    assertThat(having(elsewhere)).isEmpty();
  }

  private static List<Path> having(Pattern pattern) {
    return SOURCES.entrySet().stream()
        .filter(file -> !file.getKey().endsWith("TidyTest.java"))
        .filter(file -> pattern.matcher(file.getValue()).find())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Documents for those who work on Lockstep; others name classes of services and of the JDK. */
  private static final Pattern ABOUT_THE_CODE =
      Pattern.compile(
          "[A-Z]+\\.md|docs/(?:protocol|internals/(?:request-path|divergence|model|simulation|storage))\\.md");

  /** `folder/Type.member`, `package.Type` or `Type`. */
  private static final Pattern NAMED =
      Pattern.compile("`((?:[a-z]+[./])*)([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))?`");

  @Test
  @Tag("integration")
  void whatADocumentNamesOfTheCodeIsThere() {
    Pattern declaration = Pattern.compile("\\b(?:class|interface|enum|record) (\\w+)");
    Set<String> types =
        SOURCES.values().stream()
            .flatMap(text -> matches(declaration, text))
            .map(found -> found.group(1))
            .collect(Collectors.toSet());
    List<String> wrong = new ArrayList<>();
    DOCUMENTS.forEach((path, text) -> {
      if (ABOUT_THE_CODE.matcher(path.toString()).matches() && !path.endsWith("CHANGELOG.md")) {
        matches(NAMED, text)
            .filter(named -> !named.group(1).startsWith("java"))
            .filter(named -> !types.contains(named.group(2)) || !isThere(named))
            .forEach(named -> wrong.add(path + ": " + named.group()));
      }
    });
    assertThat(wrong).isEmpty();
  }

  /**
   * Whether a file of that name is in that folder and has such a member; nested types have none.
   */
  private static boolean isThere(MatchResult named) {
    String file = "/" + named.group(2) + ".java";
    String folder = "/" + named.group(1).replace('.', '/');
    List<Map.Entry<Path, String>> files =
        SOURCES.entrySet().stream()
            .filter(source -> ("/" + source.getKey()).endsWith(file))
            .toList();
    return files.isEmpty()
        || files.stream()
            .filter(source -> ("/" + source.getKey()).endsWith(folder + file.substring(1)))
            .anyMatch(source ->
                named.group(3) == null
                    || Pattern.compile("\\b" + named.group(3) + "\\b")
                        .matcher(source.getValue())
                        .find());
  }

  @Test
  void everyLinkOfADocumentLeadsSomewhere() {
    Pattern link = Pattern.compile("\\]\\(([^)#:]+)(#[^)]*)?\\)");
    List<String> dead = new ArrayList<>();
    DOCUMENTS.forEach((path, text) ->
        matches(link, text)
            .map(found -> found.group(1))
            .filter(target -> !Files.exists(ROOT.resolve(path).resolveSibling(target).normalize()))
            .forEach(target -> dead.add(path + ": " + target)));
    assertThat(dead).isEmpty();
  }

  private interface Reader {
    void read(Path path, String text);
  }

  private static void texts(Reader reader) {
    SOURCES.forEach((path, text) -> reader.read(path, comments(text)));
    DOCUMENTS.forEach(reader::read);
  }
}
