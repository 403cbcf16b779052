package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The replica and its storage get time, chance, threads and files in ways that the simulator can
 * replace.
 */
@Tag("integration")
class HostSeamsTest {
  private static final Pattern AROUND_THE_SEAMS =
      Pattern.compile(
          String.join(
              "|",
              "java.lang.System.(nanoTime|currentTimeMillis)\\(.*",
              "java.lang.Thread.(<init>|sleep)\\(.*",
              "java.time.\\w+.(now|system\\w*)\\(.*",
              "java.util.(Timer.<init>\\(.*|Random.<init>\\(\\)|UUID.randomUUID\\(\\))",
              "java.util.concurrent.(Executors|\\w*ThreadPoolExecutor|ThreadLocalRandom).*",
              "java.security.SecureRandom.*",
              "java.io.(File|RandomAccessFile|File\\w+Stream).<init>.*",
              "java.nio.file.Path.toFile\\(\\)"));

  /** The real side of the seams. */
  private static final List<String> PRODUCTION =
      List.of("BootId", "QueueThread", "SystemEnvironment");

  /** What runs only around a real process, or in a command. This list may only shrink. */
  private static final List<String> OUTSIDE_THE_SIMULATOR =
      List.of(
          "AdminHttp",
          "BackupRequest",
          "ClientGate",
          "Closing",
          "CoreConfig",
          "DirectQueryServer",
          "FailStop",
          "FieldState",
          "OfflineReplica",
          "PeerQueries",
          "ReplicaWatch",
          "ServiceCode",
          "ServiceReplica");

  @Test
  void nothingElseGoesAroundThem() {
    Set<String> found = new TreeSet<>();
    for (JavaClass type : host()) {
      if (type.getCodeUnitAccessesFromSelf().stream()
          .anyMatch(each -> AROUND_THE_SEAMS.matcher(each.getTarget().getFullName()).matches())) {
        found.add(type.getName().replaceAll(".*\\.|\\$.*", ""));
      }
    }
    PRODUCTION.forEach(found::remove);
    assertThat(found).containsExactlyElementsOf(OUTSIDE_THE_SIMULATOR);
  }

  private static Iterable<JavaClass> host() {
    return ArchConfiguration.withThreadLocalScope(configuration -> {
      configuration.setResolveMissingDependenciesFromClassPath(false);
      return new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("dev.lockstep.replica", "dev.lockstep.storage");
    });
  }
}
