package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.RunningCommand;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandWatchTest {
  private static final long SECOND = 1_000_000_000;
  private static final MessageContext COMMAND =
      new MessageContext(new MessageContext.BatchContext(7, 0, 0, 0, 0), new UUID(1, 2), 1, 1, 3);

  @TempDir Path data;
  private CommandMarker marker;
  private CommandWatch watch;
  private long now;

  @BeforeEach
  void enterACommand() throws IOException {
    marker = CommandMarker.create(data);
    watch = new CommandWatch(0, marker, Duration.ofSeconds(3), Thread::currentThread);
    marker.enter(COMMAND, 1);
    watch.look(now);
  }

  private void pass(long seconds) {
    now += seconds * SECOND;
    watch.look(now);
  }

  @Test
  void neitherABusyServiceNorAPausedProcessIsStuck() {
    pass(600);
    assertThat(watch.stuck()).isEmpty();
    for (int i = 0; i < 10; i++) {
      if (i < 5) {
        marker.enter(COMMAND, 1);
      } else {
        marker.advanceTo(i);
      }
      pass(2);
      assertThat(watch.stuck()).isEmpty();
    }
    pass(2);
    pass(1);
    assertThat(watch.stuck()).isPresent();
    marker.advanceTo(10);
    assertThat(watch.stuck()).isEmpty();
  }

  @Test
  void theFileNamesTheCommandWithItsStackBeforeItIsStuck() throws IOException {
    pass(1);
    assertThat(CommandMarker.read(data).orElseThrow().describeWithStack())
        .contains("client c1-2 at instance 7, position 3", "CommandWatchTest.pass");
    marker.leave();
    assertThat(CommandMarker.read(data)).isEmpty();
  }

  @Test
  void aDamagedFileGivesBoundedAndPrintableText(@TempDir Path other) throws IOException {
    marker.sample(marker.running().orElseThrow(), true, "\u001b".repeat(10_000));
    byte[] good = Files.readAllBytes(data.resolve("running-command"));
    for (int at = 0; at < 70; at++) {
      byte[] bad = good.clone();
      bad[at] = -1;
      Files.write(other.resolve("running-command"), bad);
      CommandMarker.read(other)
          .ifPresent(command ->
              assertThat(command.stack()).hasSizeLessThan(4096).doesNotContain("\u001b"));
      Files.write(other.resolve("running-command"), Arrays.copyOf(good, at));
      assertThat(CommandMarker.read(other)).isEmpty();
    }
  }

  @Test
  void aMigrationIsStuckOnlyWhenItStandsStillOrGoesInACircle() {
    RollingStore store = RollingStore.onHeap();
    store.put(new byte[1], new byte[1]);
    List<String> lines = new ArrayList<>();
    watch.follow(new MigrationProgress(store, lines::add));
    marker.advanceTo(RunningCommand.UPGRADE);
    pass(2);
    for (int i = 0; i < 10; i++) {
      store.put(new byte[1], new byte[1]);
      pass(2);
      assertThat(watch.stuck()).isEmpty();
    }
    assertThat(lines).endsWith("migrating: 10 reads and writes so far, in a state of 1 entries");
    pass(2);
    pass(2);
    assertThat(watch.stuck()).isPresent();

    for (int i = 0; i < 12; i++) {
      store.scan(null, null, (key, value) -> true);
      pass(2);
      assertThat(watch.stuck().isPresent()).isEqualTo(i == 11);
    }
  }
}
