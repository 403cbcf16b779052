package dev.lockstep.protocol;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.lockstep.protocol.replica.Replica;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * How the rooms of the protocol are laid out: nothing points up, no part knows another, and none is
 * so large that nobody reads it.
 */
@Tag("integration")
class RoomsTest {
  private static final String ROOT = "dev.lockstep.protocol.";
  private static final String REPLICA = ROOT + "replica.";
  private static final Path SOURCES = Path.of("src/main/java/dev/lockstep/protocol");

  /** A room that is larger is where everything ends up. */
  private static final int ROOM_PERCENT = 12;

  private static final JavaClasses PROTOCOL =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("dev.lockstep.protocol");

  /** The parts of a replica, each with the parts that it may know. */
  private static final Map<String, List<String>> PARTS =
      new TreeMap<>(
          Map.of(
              "admission", List.of(),
              "ordering", List.of(),
              "regency", List.of(),
              "recovery", List.of(),
              "catchup", List.of(),
              "checkpoint", List.of(),
              "membership", List.of(),
              "lease", List.of(),
              "delivery", List.of("admission"),
              "transfer", List.of("checkpoint", "catchup")));

  @TestFactory
  Stream<DynamicTest> noPartKnowsAnother() {
    return PARTS.entrySet().stream()
        .map(part ->
            DynamicTest.dynamicTest(
                part.getKey(),
                () ->
                    noClasses()
                        .that(resideInAnyPackage(REPLICA + part.getKey()))
                        .should()
                        .dependOnClassesThat(
                            resideInAnyPackage(others(part.getKey(), part.getValue())))
                        .because(
                            "what a part concludes reaches others as a changed fact or as an"
                                + " event of life; so it can be read and tested alone")
                        .allowEmptyShould(true)
                        .check(PROTOCOL)));
  }

  private static String[] others(String part, List<String> allowed) {
    List<String> others = new ArrayList<>();
    for (String other : PARTS.keySet()) {
      if (!other.equals(part) && !allowed.contains(other)) {
        others.add(REPLICA + other);
      }
    }
    // Nor the replica around it.
    others.add(ROOT + "replica");
    return others.toArray(String[]::new);
  }

  /** From the top; who is on the same floor does not know each other. */
  private static final List<Set<String>> FLOORS =
      List.of(
          Set.of("replica"),
          Set.of("replica.delivery", "replica.transfer"),
          Set.of(
              "replica.admission",
              "replica.ordering",
              "replica.regency",
              "replica.catchup",
              "replica.checkpoint",
              "replica.recovery",
              "replica.membership",
              "replica.lease"),
          Set.of("replica.facts"),
          Set.of("replica.requests"),
          Set.of("replica.kernel", "client"),
          Set.of("port", "state", "consensus", "ledger"),
          Set.of("record", "rules", "crypto"),
          Set.of("message"),
          Set.of("view"),
          Set.of("bytes"));

  @Test
  void everyArrowPointsDown() {
    Set<String> arrows = new TreeSet<>();
    Set<String> wrong = new TreeSet<>();
    int usesOfReplica = 0;
    for (JavaClass each : PROTOCOL) {
      for (Dependency use : each.getDirectDependenciesFromSelf()) {
        String from = room(each);
        String to = room(use.getTargetClass());
        if (to != null && !to.equals(from)) {
          arrows.add(from + " -> " + to);
          if (floor(from) >= floor(to)) {
            wrong.add(use.getDescription());
          }
          usesOfReplica += use.getTargetClass().isEquivalentTo(Replica.class) ? 1 : 0;
        }
      }
    }
    System.out.printf(
        "rooms of the protocol: %d floors, %d arrows, %d of them up; uses of Replica below it: %d%n",
        FLOORS.size(), arrows.size(), wrong.size(), usesOfReplica);
    assertThat(wrong).isEmpty();
    assertThat(usesOfReplica).isZero();
  }

  /** The name of the package below {@link #ROOT}, or null for what is not ours. */
  private static String room(JavaClass of) {
    String name = of.getPackageName();
    return name.startsWith(ROOT) ? name.substring(ROOT.length()) : null;
  }

  private static int floor(String room) {
    for (int floor = 0; floor < FLOORS.size(); floor++) {
      if (FLOORS.get(floor).contains(room)) {
        return floor;
      }
    }
    throw new AssertionError("on which floor is " + room + "?");
  }

  /** What names the facts that it needs, and no other part, can be built in a test with them. */
  @Test
  void everyPartHasATestOfItsOwn() {
    Set<String> parts = new TreeSet<>();
    Set<String> untested = new TreeSet<>();
    for (JavaField field : PROTOCOL.get(REPLICA + "Assembly").getFields()) {
      JavaClass part = field.getRawType();
      String room = room(part);
      if (room != null && PARTS.containsKey(room.replace("replica.", ""))) {
        parts.add(part.getSimpleName());
        Path test = Path.of(part.getName().replace('.', '/') + "Test.java");
        if (!Files.exists(Path.of("src/test/java").resolve(test))) {
          untested.add(part.getName());
        }
      }
    }
    System.out.println("parts of a replica, each with a test of its own: " + parts);
    assertThat(parts).hasSizeGreaterThan(20);
    assertThat(untested).isEmpty();
  }

  @Test
  void noRoomIsTooLarge() {
    Map<String, Integer> rooms = new TreeMap<>();
    lines().forEach((file, lines) -> rooms.merge(file.getParent().toString(), lines, Integer::sum));
    int all = rooms.values().stream().mapToInt(Integer::intValue).sum();
    Map<String, Integer> percents = new TreeMap<>();
    rooms.forEach((room, lines) -> percents.put(room, Math.round(100f * lines / all)));
    System.out.println("lines of the protocol: " + all + ", in percent by room: " + percents);
    assertThat(percents.values())
        .as("percent of %s", percents)
        .allMatch(each -> each <= ROOM_PERCENT);
  }

  private static Map<Path, Integer> lines() {
    Map<Path, Integer> lines = new TreeMap<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        lines.put(SOURCES.relativize(file), Files.readAllLines(file).size());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }
}
