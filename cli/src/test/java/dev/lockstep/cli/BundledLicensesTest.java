package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the libraries that Maven bundles with the table in {@code META-INF/licenses}. */
class BundledLicensesTest {
  private static final Path LICENSES = Path.of("src/main/resources/META-INF/licenses");
  private static final Path TABLE = LICENSES.resolve("README.md");
  private static final Path DRIVER = Path.of("../apps/sql/driver");
  private static final Pattern LISTED =
      Pattern.compile("(?m)^ +([^:]+:[^:]+):.*?:(?:compile|runtime):(.+\\.jar)");
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
  private static final Pattern INCLUDED =
      Pattern.compile(
          "<resource>META-INF/licenses/(.+)</resource>\\s+<file>\\$\\{lockstep.licenses}/\\1<");
  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib)");
  private static final Pattern LICENSE =
      Pattern.compile("(?i)META-INF/.*(LICEN[CS]E|COPYING)[^/]*(?<!\\.class)");

  /** Copies of the Apache License differ in their links and in the sample notice at their end. */
  private static final Pattern APACHE =
      Pattern.compile(
          "^Apache License Version 2.0, .*? END OF TERMS AND CONDITIONS( APPENDIX: .*? limitations under the License\\.)?");

  private static List<Row> rows;
  private static List<Library> libraries;

  private record Library(String name, Path jar) {}

  private record Row(List<String> names, String nativeCode, List<String> texts) {
    boolean matches(Library library) {
      return names.stream().anyMatch(name -> library.name().matches(name.replace("*", ".*")));
    }
  }

  @BeforeAll
  static void read() throws IOException {
    rows =
        Files.readAllLines(TABLE).stream()
            .filter(line -> line.startsWith("| `"))
            .map(line -> line.split("\\|"))
            .map(cells ->
                new Row(found(QUOTED, cells[1]), cells[3].strip(), found(QUOTED, cells[4])))
            .toList();
    libraries = new ArrayList<>(bundledBy(Path.of(".")));
    libraries.addAll(bundledBy(DRIVER));
  }

  @Test
  void everyLibraryHasAText() {
    for (Library library : libraries) {
      assertThat(rowOf(library).texts())
          .as("the texts of %s", library.name())
          .isNotEmpty()
          .allSatisfy(text -> assertThat(LICENSES.resolve(text)).isNotEmptyFile());
    }
  }

  /** Files of the same name overwrite each other when the jars are merged. */
  @Test
  void theTextsIncludeThoseInTheLibrarysJar() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Library library : libraries) {
      StringBuilder ours = new StringBuilder();
      for (String text : rowOf(library).texts()) {
        ours.append(words(Files.readAllBytes(LICENSES.resolve(text))));
      }
      try (ZipFile jar = new ZipFile(library.jar().toFile())) {
        for (String name : entries(jar, LICENSE)) {
          String theirs = words(jar.getInputStream(jar.getEntry(name)).readAllBytes());
          if (rowOf(library).texts().contains("Apache-2.0.txt")) {
            theirs = APACHE.matcher(theirs).replaceFirst("");
          }
          if (ours.indexOf(theirs) < 0) {
            missing.add(name + " of " + library.jar());
          }
        }
      }
    }
    assertThat(missing).as("texts to copy to %s", LICENSES).isEmpty();
  }

  @Test
  void nativeCodeIsAccountedFor() throws IOException {
    for (Library library : libraries) {
      if (rowOf(library).nativeCode().equals("none")) {
        try (ZipFile jar = new ZipFile(library.jar().toFile())) {
          assertThat(entries(jar, NATIVE))
              .as("native code of %s; list what it links in %s", library.name(), TABLE)
              .isEmpty();
        }
      }
    }
  }

  @Test
  void theDriversJarGetsTheTextsOfItsLibraries() throws IOException {
    assertThat(found(INCLUDED, Files.readString(DRIVER.resolve("pom.xml"))))
        .as("the texts that the driver's pom.xml includes")
        .hasSameElementsAs(filesFor(bundledBy(DRIVER)));
  }

  @Test
  void noRowOrTextIsLeftOver() {
    assertThat(rows).isSubsetOf(libraries.stream().map(BundledLicensesTest::rowOf).toList());
    assertThat(LICENSES.toFile().list()).isSubsetOf(filesFor(libraries));
  }

  private static List<Library> bundledBy(Path module) throws IOException {
    Path list = module.resolve("target/bundled-libraries.txt");
    assertThat(list).as("the list that 'mvn test-compile' writes").exists();
    List<Library> bundled =
        LISTED
            .matcher(Files.readString(list))
            .results()
            .map(line -> new Library(line.group(1), Path.of(line.group(2))))
            .toList();
    assertThat(bundled).extracting(Library::name).contains("io.netty:netty-handler");
    return bundled;
  }

  private static Row rowOf(Library library) {
    return rows.stream()
        .filter(row -> row.matches(library))
        .findFirst()
        .orElseThrow(() -> new AssertionError(library.name() + " needs a row in " + TABLE));
  }

  private static Set<String> filesFor(List<Library> bundled) {
    Set<String> files = new TreeSet<>(Set.of(TABLE.getFileName().toString()));
    bundled.forEach(library -> files.addAll(rowOf(library).texts()));
    return files;
  }

  private static List<String> entries(ZipFile jar, Pattern name) {
    return jar.stream().map(ZipEntry::getName).filter(name.asMatchPredicate()).toList();
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String words(byte[] text) {
    return new String(text, StandardCharsets.UTF_8).strip().replaceAll("\\s+", " ");
  }
}
