package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each release has a fixture of every registered application, on each store that it had. */
class ReleaseCoverageTest {
  private static final Set<String> STORES_NO_STATE = Set.of("GatewayApplication", "LabApplication");
  private static final Set<String> HAS_NO_STORE_ON_DISK =
      Set.of("map", "sql", "fabric", "diversity");

  /** The user's code and the second SQL engine, for which no application stands. */
  private static final List<String> OTHERS =
      List.of("call", "call-disk", "in-code", "sql-postgres", "sql-lease");

  /** Patterns of the fixtures that a release was too early for. */
  private static final Map<String, String> ADDED_AFTER =
      Map.of(
          "c3efe50e",
          "call|contract|secret|.*-disk|sql-lease|in-code",
          "f31d5d4a",
          "call.*|sql-lease|in-code",
          "509a1a35",
          "in-code");

  @ParameterizedTest
  @MethodSource("dev.lockstep.cli.ReleaseFolders#releases")
  void everyApplicationHasAFixtureOrAReason(String release) throws IOException {
    List<String> wanted = new ArrayList<>(OTHERS);
    for (Application application : ServiceLoader.load(Application.class)) {
      if (!STORES_NO_STATE.contains(application.getClass().getSimpleName())) {
        for (String name : application.names()) {
          wanted.add(name);
          if (!HAS_NO_STORE_ON_DISK.contains(name)) {
            wanted.add(name + "-disk");
          }
        }
      }
    }
    wanted.removeIf(name -> name.matches(ADDED_AFTER.getOrDefault(release, "")));
    assertThat(ReleaseFolders.names(release))
        .as("the fixtures of %s; run make-fixtures.sh, or state the reason in this test", release)
        .containsExactlyInAnyOrderElementsOf(wanted);
  }
}
