package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreRequestTest {
  private static final List<String> FILES = List.of("a.ckpt", "log.header", "service/archive");

  /** The renames of a switch. */
  private static final List<String> STEPS =
      List.of(
          "a.ckpt restore-pending/old/a.ckpt",
          "log.header restore-pending/old/log.header",
          "service restore-pending/old/service",
          "restore-pending/old before-restore-1",
          "restore-pending/new/a.ckpt a.ckpt",
          "restore-pending/new/log.header log.header",
          "restore-pending/new/service service");

  @TempDir private Path data;

  @BeforeEach
  void hasOldData() throws IOException {
    fill(data, "old");
    Files.createDirectory(data.resolve("lost+found"));
  }

  private static void fill(Path folder, String text) throws IOException {
    Files.createDirectories(folder.resolve("service"));
    Files.writeString(folder.resolve("service.yaml"), text);
    for (String name : FILES) {
      Files.writeString(folder.resolve(name), text);
    }
  }

  private static void assertHolds(Path folder, String text) {
    assertThat(folder.resolve("service.yaml")).hasContent(text);
    FILES.forEach(name -> assertThat(folder.resolve(name)).hasContent(text));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void aStartFinishesASwitchThatWasKilledAfterSoManySteps(int steps) throws IOException {
    RestoreRequest.submit(data, null, folder -> fill(folder, "new"));
    for (String step : STEPS.subList(0, steps)) {
      Files.move(data.resolve(step.split(" ")[0]), data.resolve(step.split(" ")[1]));
    }

    RestoreRequest.carryOut(data);

    assertHolds(data, "new");
    assertHolds(data.resolve("before-restore-1"), "old");
    assertThat(data.resolve("lost+found")).exists();
    assertThat(data).isDirectoryNotContaining("glob:**/restore-*");
  }

  @Test
  void aKilledCopyKeepsTheReplicaFromStartingUntilItIsRepeated() throws IOException {
    RestoreRequest.announce(data);
    fill(data.resolve("restore-unfinished/new"), "half");
    Files.writeString(data.resolve("restore-unfinished/new/left"), "over");

    assertThatThrownBy(() -> RestoreRequest.carryOut(data)).hasMessageContaining("interrupted");
    assertHolds(data, "old");

    RestoreRequest.submit(data, null, folder -> fill(folder, "new"));
    RestoreRequest.carryOut(data);
    assertHolds(data, "new");
    assertThat(data.resolve("left")).doesNotExist();
  }

  @Test
  void repairsAndRestoresKeepWhatTheOtherSetAside() throws IOException {
    DivergedData.markForRepair(data);
    RestoreRequest.submit(data, null, folder -> fill(folder, "first"));
    RestoreRequest.carryOut(data);
    DivergedData.setAsideIfMarked(data);
    assertHolds(data, "first"); // the repair was meant for the old data

    DivergedData.markForRepair(data);
    DivergedData.setAsideIfMarked(data);
    RestoreRequest.submit(data, null, folder -> fill(folder, "second"));
    RestoreRequest.carryOut(data);

    assertHolds(data, "second");
    assertHolds(data.resolve("before-restore-1"), "old");
    assertThat(data.resolve("diverged-data-1/a.ckpt")).hasContent("first");
  }
}
