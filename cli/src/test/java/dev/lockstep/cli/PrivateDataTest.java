package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.fabric.folder.FabricFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The machine's other users can read only the files that are public by design. */
@Tag("integration")
@DisabledOnOs(OS.WINDOWS)
class PrivateDataTest extends GroupTest {
  private static final String PUBLIC =
      "(cluster|sql|fabric)\\.yaml|views|revoked-clients|genesis(/.*)?|nodes(/.*)?";

  /** Every command that founds a group. */
  static List<String> founders() {
    List<String> founders = new ArrayList<>(List.of("init", "shards init-group"));
    for (CommandLine each : Main.commandLine().getSubcommands().values()) {
      if (each.getSubcommands().containsKey("init") && !each.getCommandName().equals("shards")) {
        founders.add(each.getCommandName() + " init");
      }
    }
    assertThat(founders).contains("fabric init", "sql init", "secret init");
    return founders;
  }

  @ParameterizedTest
  @MethodSource("founders")
  void aNewGroupHasNoOpenFolder(String command) throws IOException {
    String orderers =
        IntStream.rangeClosed(1, 4)
            .mapToObj(
                "@crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com"
                    ::formatted)
            .collect(Collectors.joining(","));
    Files.createSymbolicLink(group.path("crypto"), Path.of(ReleaseFolders.FABRIC, "crypto"));
    group.ok(command + " @g" + (command.startsWith("fabric") ? " --orderer " + orderers : ""));
    assertThat(openToOthers("g")).allMatch(name -> name.matches(PUBLIC));
  }

  @Test
  void aStartClosesAnOpenFolderAndCopiesOfTheDataArePrivate() throws IOException {
    group.init("--replicas 1 --ledger");
    openAll("g/replica-0");
    group.ok("up @g --service kv");
    group.ok("kv @g put a b");
    Files.createDirectory(group.path("copies"));
    group.ok("kv @g export @copies/all.csv");
    group.ok("backup @g/replica-0 @copies/backup");
    group.ok("backup @g/replica-0 @copies/series --keep 2");
    group.ok("ledger mirror @g @copies/mirror --commands");
    assertThat(openToOthers("g")).allMatch(name -> name.matches(PUBLIC));
    assertThat(openToOthers("copies")).isEmpty();
  }

  @Test
  void aFrontendClosesTheBlocksThatTheLastReleaseLeftOpen() throws IOException {
    ReleaseFolders.unpack(group, "6af78204", "fabric");
    openAll("fabric/frontend-0");
    assertThat(openToOthers("fabric/frontend-0")).contains("blocks/raftsig10");
    FabricFolder.startNode(group.path("fabric/replica-0")).close();
    assertThat(openToOthers("fabric/frontend-0")).isSubsetOf("frontend.yaml");
  }

  private void openAll(String folder) throws IOException {
    try (Stream<Path> all = Files.walk(group.path(folder))) {
      for (Path each : all.filter(Files::isDirectory).toList()) {
        Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
  }

  /** The files and folders that others can reach below this one. */
  private List<String> openToOthers(String folder) throws IOException {
    Path top = group.path(folder);
    List<String> open = new ArrayList<>();
    try (Stream<Path> all = Files.walk(top)) {
      for (Path each : all.skip(1).toList()) {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(each);
        Path above = each.resolveSibling("");
        if ((above.equals(top) || open.contains(top.relativize(above).toString()))
            && (mode.contains(PosixFilePermission.OTHERS_READ)
                || mode.contains(PosixFilePermission.OTHERS_EXECUTE))) {
          open.add(top.relativize(each).toString());
        }
      }
    }
    return open;
  }
}
