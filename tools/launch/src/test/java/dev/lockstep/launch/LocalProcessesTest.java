package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.launch.ProcessEvent.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The processes are shell scripts, which start faster than JVMs. */
@DisabledOnOs(OS.WINDOWS)
@Tag("integration")
class LocalProcessesTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String SERVES = "echo ready; exec sleep 600";

  private static final Probe READY_LINE =
      process ->
          process.lastLine().equals("ready")
              ? new Readiness(Readiness.State.READY, "ready")
              : new Readiness(Readiness.State.WAITING, "is not ready", "no line");

  @TempDir Path folder;
  private final List<ProcessEvent> events = new ArrayList<>();
  private final List<ProcessHandle> started = new ArrayList<>();
  private final LocalProcesses processes = new LocalProcesses(new Shell(), events::add);

  @AfterEach
  void killAll() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void startsOnceAndStopsOnce() throws Exception {
    List<ProcessSpec> one = List.of(spec("a", SERVES, READY_LINE));
    assertThat(processes.up(one, LONG)).isTrue();
    assertThat(processes.up(one, LONG)).isTrue();
    assertThat(processes.down(one, LONG)).isTrue();
    assertThat(processes.down(one, LONG)).isTrue();
    assertThat(kinds())
        .containsExactly(
            Kind.STARTED,
            Kind.READY,
            Kind.ALREADY_RUNNING,
            Kind.READY,
            Kind.STOPPED,
            Kind.NOT_RUNNING);
    assertThat(started).singleElement().matches(process -> !process.isAlive());
    assertThat(folder.resolve("a.pid")).doesNotExist();
  }

  @Test
  void reportsTheLastLineOfAProcessThatExitsAndStillAwaitsTheOthers() throws Exception {
    List<ProcessSpec> two =
        List.of(spec("a", "echo port is taken", READY_LINE), spec("b", SERVES, READY_LINE));
    assertThat(processes.up(two, LONG)).isFalse();
    assertThat(events)
        .contains(
            new ProcessEvent(two.get(0), Kind.EXITED, "port is taken"),
            new ProcessEvent(two.get(1), Kind.READY, "ready"));
    assertThat(folder.resolve("a.pid")).doesNotExist();
  }

  @Test
  void ignoresTheOutputOfAnEarlierRunAndLeavesASlowProcessRunning() throws Exception {
    Files.writeString(folder.resolve("a.log"), "ready\n");
    ProcessSpec silent = spec("a", "exec sleep 600", READY_LINE);
    assertThat(processes.up(List.of(silent), Duration.ZERO)).isFalse();
    assertThat(events)
        .last()
        .isEqualTo(
            new ProcessEvent(
                silent, Kind.TIMED_OUT, "is not ready after 0 s without progress (no line)"));
    assertThat(processes.find(silent)).isPresent();
  }

  @Test
  void waitsForAllWhileOneAdvances() throws Exception {
    AtomicLong minutes = new AtomicLong();
    Probe needsQuorum =
        process ->
            new Readiness(minutes.get() < 4 ? Readiness.State.WAITING : Readiness.State.READY, "");
    Probe replays =
        process -> {
          long done = minutes.incrementAndGet();
          return new Readiness(
              needsQuorum.check(process).state(),
              "",
              "",
              List.of(new Progress("replay", done, 4, done + " of 4")));
        };
    List<ProcessSpec> two = List.of(spec("a", SERVES, needsQuorum), spec("b", SERVES, replays));
    LocalProcesses timed =
        new LocalProcesses(new Shell(), events::add, () -> TimeUnit.MINUTES.toNanos(minutes.get()));
    assertThat(timed.up(two, LONG)).isTrue();
    assertThat(events).contains(new ProcessEvent(two.get(1), Kind.ADVANCING, "3 of 4"));
  }

  @Test
  void downKillsAProcessThatIgnoresTheSignalButStopDoesNot() throws Exception {
    ProcessSpec stubborn = spec("a", "trap '' TERM; " + SERVES, READY_LINE);
    assertThat(processes.up(List.of(stubborn), LONG)).isTrue();
    assertThat(processes.stop(stubborn, Duration.ofMillis(50))).isFalse();
    assertThat(processes.down(List.of(stubborn), Duration.ofSeconds(1))).isTrue();
    assertThat(kinds()).endsWith(Kind.KILLED);
  }

  @Test
  void reportsAProcessThatSomethingElseStarted() throws Exception {
    Probe inUse =
        new Probe() {
          @Override
          public Readiness check(RunningProcess process) throws IOException {
            return READY_LINE.check(process);
          }

          @Override
          public Optional<String> unmanagedProcess() {
            return Optional.of("42");
          }
        };
    ProcessSpec process = spec("a", SERVES, inUse);
    assertThat(processes.down(List.of(process), LONG)).isFalse();
    assertThat(events).containsExactly(new ProcessEvent(process, Kind.UNMANAGED, "42"));
  }

  private List<Kind> kinds() {
    return events.stream().map(ProcessEvent::kind).filter(kind -> kind != Kind.WAITING).toList();
  }

  private ProcessSpec spec(String name, String script, Probe probe) {
    return new ProcessSpec(
        name,
        folder,
        List.of("sh", "-c", script),
        folder.resolve(name + ".pid"),
        folder.resolve(name + ".log"),
        probe);
  }

  private final class Shell implements Launcher {
    @Override
    public ProcessHandle start(ProcessSpec process) throws IOException {
      ProcessHandle handle =
          new ProcessBuilder(process.arguments())
              .redirectOutput(ProcessBuilder.Redirect.appendTo(process.logFile().toFile()))
              .start()
              .toHandle();
      started.add(handle);
      new PidFile(process.pidFile()).write(handle);
      return handle;
    }

    @Override
    public Optional<ProcessHandle> find(ProcessSpec process) throws IOException {
      return new PidFile(process.pidFile()).process();
    }
  }

  @Test
  void aRestartStaysUnfinishedUntilTheProcessIsReady() throws Exception {
    ProcessSpec sound = spec("a", SERVES, READY_LINE);
    assertThat(processes.up(List.of(sound), LONG)).isTrue();

    assertThat(processes.restart(spec("a", "echo broken", READY_LINE), LONG)).isFalse();
    assertThat(LocalProcesses.isRestartUnfinished(sound)).isTrue();

    assertThat(processes.up(List.of(sound), LONG)).isTrue();
    assertThat(LocalProcesses.isRestartUnfinished(sound)).isFalse();
  }
}
