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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The rules between the library, the tools and the applications. */
class ModuleRulesTest {
  /** New applications use {@code apps.NAME}, and {@code cli.NAME} for their commands. */
  private static final Pattern APPLICATION =
      Pattern.compile("dev\\.lockstep\\.(?:(?:apps|cli)\\.(\\w+)|(sql|fabric))(?:\\..*)?");

  /** The protocol and the simulator are half of the code, and their poms allow none of this. */
  private static final Pattern SKIPPED =
      Pattern.compile(".*/(?:test-classes|test|dev/lockstep/(?:protocol|simulator))/.*");

  private static final JavaClasses CLASSES =
      ArchConfiguration.withThreadLocalScope(
          configuration -> {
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
    return !name.matches() ? "" : name.group(1) != null ? name.group(1) : name.group(2);
  }

  @Test
  void onlyAnApplicationItselfUsesItsClasses() {
    assertThat(CLASSES.stream().map(ModuleRulesTest::applicationOf)).contains("", "sql", "fabric");
    assertThat(
            CLASSES.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> !applicationOf(use.getTargetClass()).isEmpty())
                .filter(
                    use ->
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
                        .matches(".*\\.(OperatorPrograms|PostgresServer|PeersBuild)\\b.*")))
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(ProcessBuilder.class)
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
}
