package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.launch.Launcher;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that start and stop processes can be ended and repeated, but never run at once. */
@Tag("integration")
class EndedCommandsTest extends GroupTest {
  /** What happens when a command is about to start a process. */
  interface Start {
    ProcessHandle start(Launcher real, ProcessSpec process) throws IOException;
  }

  private static void with(Start start, Runnable command) {
    Launcher real = BackgroundProcesses.launcher;
    BackgroundProcesses.launcher =
        new Launcher() {
          @Override
          public ProcessHandle start(ProcessSpec process) throws IOException {
            return start.start(real, process);
          }

          @Override
          public Optional<ProcessHandle> find(ProcessSpec process) throws IOException {
            return real.find(process);
          }
        };
    try {
      command.run();
    } finally {
      BackgroundProcesses.launcher = real;
    }
  }

  /** Runs a command up to its first start of a process. */
  static void endBeforeStart(GroupTest test, String command) {
    with(
        (real, process) -> {
          throw new IOException("ended here");
        },
        () -> assertThat(test.group.refused(command)).contains("ended here"));
  }

  @Test
  void theNextRollStartsTheReplicaThatAnEndedOneHasStopped() {
    group.init("--replicas 3 --crash-only");
    group.ok("up @g --service kv");
    endBeforeStart(this, "roll @g");

    assertThat(group.ok("roll @g --timeout 10"))
        .containsOnlyOnce("an earlier roll")
        .containsOnlyOnce("replica 0: started")
        .containsOnlyOnce("replica 1: started")
        .containsOnlyOnce("replica 2: started");
  }

  @Test
  void aRollLeavesAReplicaDownThatWasStoppedAfterAnEndedOne() {
    startOne("");
    endBeforeStart(this, "roll @g");
    group.ok("down @g");

    assertThat(group.refused("roll @g")).contains("no replica is running");
  }

  @Test
  void theNextUpGivesANewGroupTheVersionOfItsCode() throws Exception {
    group.init("--replicas 1");
    Shop.build(group, "v2", Shop.ANY_STEP, 1, 2, "");
    String up = "up @g --service shop.Shop --classpath @v2";
    with(
        (real, process) -> {
          real.start(process);
          throw new IOException("ended here");
        },
        () -> group.refused(up));

    assertThat(group.ok(up)).contains("runs version 2");
  }

  @Test
  void noOtherCommandStartsOrStopsAnythingMeanwhile() {
    startOne("");
    List<String> others = new ArrayList<>(List.of("down @g", "up @g", "roll @g", "repair @g"));
    others.add("view @g add");
    with(
        (real, process) -> {
          ProcessHandle started = real.start(process);
          while (!others.isEmpty()) {
            assertThat(group.refused(others.remove(0))).contains("another command");
          }
          return started;
        },
        () -> group.ok("roll @g"));

    assertThat(others).isEmpty();
    assertThat(group.path("g/replica-1")).doesNotExist();
    group.ok("down @g");
  }
}
