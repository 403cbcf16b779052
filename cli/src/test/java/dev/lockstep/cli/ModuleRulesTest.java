package dev.lockstep.cli;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.library.GeneralCodingRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

/** The rules between the library, the tools and the applications. */
@Tag("integration")
class ModuleRulesTest {
  /** New applications use {@code apps.NAME}, and {@code cli.NAME} for their commands. */
  private static final Pattern APPLICATION =
      Pattern.compile("dev\\.lockstep\\.(?:(?:apps|cli)\\.(\\w+)|(sql|fabric))(?:\\..*)?");

  private static final Path KIT = Path.of("../tools/commands/src/main/java/dev/lockstep/cli");
  private static final int FILES_IN_A_PACKAGE = 30;

  /** The protocol and the simulator are half of the code, and their poms allow none of this. */
  private static final Pattern SKIPPED =
      Pattern.compile(
          ".*/(?:test-classes|test|dev/lockstep/(?:protocol|simulator|cli/fixtures))/.*");

  private static final List<String> KIT_PACKAGES =
      folders(KIT).stream().map(ModuleRulesTest::name).toList();

  private static final JavaClasses CLASSES =
      ArchConfiguration.withThreadLocalScope(configuration -> {
        configuration.setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
            .withImportOption(ModuleRulesTest::isChecked)
            .importPackages("dev.lockstep");
      });

  private static boolean isChecked(Location location) {
    return !location.matches(SKIPPED);
  }

  /** Empty for a class outside the applications. */
  private static String applicationOf(JavaClass type) {
    Matcher name = APPLICATION.matcher(type.getPackageName());
    String found = !name.matches() ? "" : name.group(1) != null ? name.group(1) : name.group(2);
    return KIT_PACKAGES.contains(found) ? "" : found;
  }

  private static List<Path> list(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> folders(Path folder) {
    return list(folder).stream().filter(Files::isDirectory).toList();
  }

  private static String name(Path path) {
    return path.getFileName().toString();
  }

  /** The lines that match in the main sources of a module, each after its file's name. */
  private static List<String> find(Path module, String regex) throws IOException {
    Pattern wanted = Pattern.compile(regex);
    List<String> found = new ArrayList<>();
    if (Files.isDirectory(module.resolve("src/main/java"))) {
      try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          wanted
              .matcher(Files.readString(file))
              .results()
              .forEach(match -> found.add(name(file) + ": " + match.group()));
        }
      }
    }
    return found;
  }

  @Test
  void aFolderDependsOnlyOnThoseBeforeIt() throws Exception {
    List<String> layers = List.of("lib", "tools", "testing", "lab", "apps", "cli", "checks");
    Map<String, Integer> layerOf = new HashMap<>();
    Map<String, List<String>> uses = new HashMap<>();
    for (String module : inPom(".", "//module")) {
      String artifact = inPom(module, "/project/artifactId").get(0);
      layerOf.put(artifact, layers.indexOf(module.split("/")[0]));
      uses.put(artifact, inPom(module, "/project/dependencies/*[not(scope='test')]/artifactId"));
    }
    assertThat(layerOf).doesNotContainValue(-1);
    assertThat(uses.get("lockstep-replica")).contains("lockstep-protocol");
    uses.forEach((artifact, used) ->
        assertThat(used)
            .as("the dependencies of %s", artifact)
            .allMatch(other -> layerOf.getOrDefault(other, 0) <= layerOf.get(artifact)));
  }

  private static List<String> inPom(String module, String path) throws Exception {
    Document pom =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(Path.of("..", module, "pom.xml").toFile());
    List<String> texts = new ArrayList<>();
    XPathFactory.newInstance()
        .newXPath()
        .evaluateExpression(path, pom, XPathNodes.class)
        .forEach(node -> texts.add(node.getTextContent()));
    return texts;
  }

  @Test
  void theKitNeedsNoExperimentAndHasSmallPackages() throws IOException {
    Path module = Path.of("../tools/commands");
    assertThat(find(module, "dev\\.lockstep\\.(simulator|testkit|benchmarks)\\.")).isEmpty();
    assertThat(Files.readString(module.resolve("pom.xml")))
        .doesNotContain("lockstep-simulator", "lockstep-testkit", "lockstep-benchmarks");
    for (Path folder : Stream.concat(Stream.of(KIT), folders(KIT).stream()).toList()) {
      assertThat(list(folder).stream().filter(Files::isRegularFile))
          .as(name(folder))
          .hasSizeLessThanOrEqualTo(FILES_IN_A_PACKAGE);
    }
  }

  @Test
  void everyApplicationHasCommandsAndOnlyTheyUsePicocli() throws IOException {
    List<Path> applications = folders(Path.of("../apps"));
    assertThat(applications).isNotEmpty();
    for (Path application : applications) {
      assertThat(application.resolve("pom.xml")).doesNotExist();
      assertThat(application.resolve("cli/src/test/java")).isDirectory();
      for (Path module : folders(application)) {
        if (!name(module).equals("cli")) {
          assertThat(find(module, "import picocli.*")).as("%s", module).isEmpty();
        }
      }
    }
  }

  @Test
  void onlyAnApplicationItselfUsesItsClasses() {
    assertThat(CLASSES.stream().map(ModuleRulesTest::applicationOf)).contains("", "sql", "fabric");
    assertThat(
            CLASSES.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> !applicationOf(use.getTargetClass()).isEmpty())
                .filter(use ->
                    !applicationOf(use.getTargetClass())
                        .equals(applicationOf(use.getOriginClass()))))
        .isEmpty();
  }

  /** The testkit and the benchmarks keep pipes to their JVMs, and use {@code JavaCommand}. */
  @Test
  void commandsAndApplicationsStartJvmsThroughLaunch() {
    noClasses()
        .that()
        .resideOutsideOfPackages("..launch..", "..testkit.process..", "..benchmarks.compare..")
        .and(
            describe(
                "do not run PostgreSQL, Maven or an operator's programs",
                type ->
                    !type.getName()
                        .matches(
                            ".*\\.(OperatorPrograms|Postgres(Server|Installation)|ServerFolder|PresentSchema|PeersBuild|growth.Programs)\\b.*")))
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(ProcessBuilder.class)
        .check(CLASSES);
  }

  /** A process's number and a simulation's progress need not survive a crash of the machine. */
  @Test
  void filesAreReplacedInOnePlace() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.lockstep.storage", "dev.lockstep.rocksdb")
        .and()
        .haveNameNotMatching(".*\\.(DurableMove|launch\\.PidFile)")
        .should()
        .accessField(StandardCopyOption.class, "ATOMIC_MOVE")
        .check(CLASSES);
  }

  /** Error Prone checks only new files for this. */
  @Test
  void terminalsAreRecognizedInOnePlace() {
    noClasses()
        .that()
        .doNotHaveSimpleName("Terminals")
        .should()
        .callMethod(System.class, "console")
        .check(CLASSES);
  }

  @Test
  void launchAndReportNeedNoTerminal() {
    noClasses()
        .that()
        .resideInAnyPackage("dev.lockstep.launch", "dev.lockstep.report")
        .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
        .orShould()
        .dependOnClassesThat()
        .resideInAnyPackage("picocli..", "dev.lockstep.cli..")
        .check(CLASSES);
  }

  @Test
  void whatAnApplicationImplementsDoesNotLeadBackToIt() {
    assertThat(CLASSES.get(Application.class).getTransitiveDependenciesFromSelf())
        .extracting(use -> use.getTargetClass().getSimpleName())
        .contains("GroupExtension")
        .doesNotContain("Application", "Applications");
  }

  @Test
  void theSubpackagesOfTheKitDoNotKnowMain() throws IOException {
    for (Path folder : folders(KIT)) {
      for (Path file : list(folder)) {
        assertThat(file).content().doesNotContain("dev.lockstep.cli.Main");
      }
    }
  }
}
