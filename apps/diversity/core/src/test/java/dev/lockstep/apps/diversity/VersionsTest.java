package dev.lockstep.apps.diversity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.apps.diversity.version.ProductVersion;
import dev.lockstep.apps.diversity.version.VersionOrder;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class VersionsTest {
  private static final Pattern IN_FEEDS =
      Pattern.compile(
          "\"(?:fixed|version(?:Start|End)\\w+)\": ?\"([^\"]+)\"|cpe:2\\.3:.:[^:]+:[^:]+:([^:]+):");

  /** Reads lines of two versions, and prints -1, 0 or 1 for each. */
  private static final String DPKG =
      """
      while read -r a b; do
        if dpkg --compare-versions "$a" lt "$b"; then echo -1
        elif dpkg --compare-versions "$a" eq "$b"; then echo 0; else echo 1; fi
      done\
      """;

  private static final String RPM =
      """
      rpm --eval '%{lua: for line in io.lines() do
        print(rpm.vercmp(line:match("(%S+) (%S+)")) .. string.char(10)) end}'\
      """;

  /** Versions ascend from left to right, and those joined by '=' are equal. */
  private static void assertOrder(String versions, Comparator<String> order) {
    String[] steps = versions.split(" ");
    for (int i = 0; i < steps.length; i++) {
      for (int j = 0; j < steps.length; j++) {
        for (String a : steps[i].split("=")) {
          for (String b : steps[j].split("=")) {
            assertThat(Integer.signum(order.compare(a, b)))
                .as("%s against %s", a, b)
                .isEqualTo(Integer.compare(i, j));
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DPKG, 1~~ 1~~a 1~ 1=0:01=1-0 1-1~bpo1 1-1 1-1+deb12u1 1a 1+ 1.2 1.10 20240101120000 1:0",
    "RPM, 1~rc1 1=0:01 1-1.el9 1-1.el9_4 1-2 1^git1 1a=1.a 1.2=1_2 1.10 20240101120000 1:0",
    "APK, 1_alpha 1_alpha2 1_beta 1_pre 1_rc1 1 1-r2 1-r10 1~ab 1_cvs 1_svn 1_git 1_hg 1_p 1_p1 1a",
    "APK, 1z 1.0 1.01 1.1 1.2_rc1_p1 1.2 1.10 2=02",
    "MAVEN, 1-alpha-1 1-rc1 1-SNAPSHOT 1=1.0=1.0.Final 1-sp1 1.2 1.10"
  })
  void packagesFollowTheirPublishedRules(VersionOrder order, String versions) {
    assertThat(versions.split("[ =]")).allMatch(order::isValid);
    assertOrder(versions, order::compare);
  }

  @ParameterizedTest
  @CsvSource({
    "0.9.8 0.9.8y 0.9.8za 0.9.8zh 1.0.2-beta3 1.0.2 1.0.2p 1.0.2u 1.0.2z 1.0.2za 1.1.0-pre1 1.1.0",
    "1.1.1k 1.1.1l 3.0.0-dev 3.0.0-alpha2 3.0.0-alpha17 3.0.0-beta1 3.0=3.0.0 3.0.9 3.0.10",
    "0.9.3-dev 0.9.3-beta1 0.9.3-beta2 0.9.3 0.9.3a 0.9.4 1.0.2y 1.0.2za 1.2.3z",
    "9.3-rc1 9.3=V9.3 9.3p1=9.3-p1 9.3p10 9.4"
  })
  void productsFollowOpenSslAndCommonSuffixes(String versions) {
    assertOrder(
        versions, (a, b) -> ProductVersion.parse(a).compare(ProductVersion.parse(b)).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource({"1.0, 1.0b2", "1.0-1, 1.0", "1.0p1, 1.0sp1", "r2, 2012"})
  void otherVersionsOfProductsHaveNoOrder(String a, String b) {
    assertThat(ProductVersion.parse(a).compare(ProductVersion.parse(b))).isEmpty();
  }

  private static Set<String> versionsInFeeds() throws IOException {
    Set<String> versions = new TreeSet<>();
    String folder = System.getProperty("diversity.data", "");
    if (folder.isEmpty()) {
      System.out.println("-Ddiversity.data is not set, so only generated versions are compared");
      return versions;
    }
    try (Stream<Path> files = Files.list(Path.of(folder))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".gz")).toList()) {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
          IN_FEEDS
              .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
              .results()
              .forEach(found -> versions.add(found.group(found.group(1) == null ? 2 : 1)));
        }
      }
    }
    return versions;
  }

  private static String generated(Random random) {
    List<String> pieces =
        List.of("0", "1", "02", "10", ".", ".", "-", "~", "^", "+", "_", "a", "Z");
    StringBuilder version = new StringBuilder(random.nextInt(8) == 0 ? "1:1" : "1");
    random.ints(random.nextInt(7), 0, pieces.size()).mapToObj(pieces::get).forEach(version::append);
    return version.toString();
  }

  /** Both orders are transitive, so they agree on all pairs if they agree on sorted neighbours. */
  @ParameterizedTest
  @EnumSource(names = {"DPKG", "RPM"})
  @Tag("slow")
  void theRealProgramAgrees(VersionOrder order, @TempDir Path folder) throws Exception {
    String program = order == VersionOrder.DPKG ? "dpkg" : "rpm";
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(each -> Files.isExecutable(Path.of(each, program))),
        program + " is not installed");
    Set<String> all = versionsInFeeds();
    // Debian forbids the underscore that most versions of AlmaLinux have.
    List.copyOf(all).forEach(version -> all.add(version.replace('_', '+')));
    long real = all.stream().filter(order::isValid).count();
    Random random = new Random(1);
    Stream.generate(() -> generated(random)).limit(5000).forEach(all::add);
    List<String> sorted = all.stream().filter(order::isValid).sorted(order::compare).toList();
    List<String> pairs = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 1; i < sorted.size(); i++) {
      pairs.add(sorted.get(i - 1) + " " + sorted.get(i));
      expected.add("" + Integer.signum(order.compare(sorted.get(i - 1), sorted.get(i))));
    }
    Process process =
        new ProcessBuilder("sh", "-c", order == VersionOrder.DPKG ? DPKG : RPM)
            .redirectInput(Files.write(folder.resolve("pairs"), pairs).toFile())
            .redirectErrorStream(true)
            .start();
    List<String> answers = process.inputReader().lines().toList();
    for (int i = 0; i < pairs.size(); i++) {
      assertThat(answers.get(i)).as(pairs.get(i)).isEqualTo(expected.get(i));
    }
    System.out.printf(
        "[measured] %s agrees on %d versions, %d from feeds%n", program, sorted.size(), real);
  }
}
