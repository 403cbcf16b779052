package dev.lockstep.cli;

import dev.lockstep.launch.Launcher;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Runs the {@code lockstep replica} command on threads of this JVM, which saves starting JVMs. */
final class ThreadLauncher implements Launcher, AutoCloseable {
  private final Map<Path, Running> started = new ConcurrentHashMap<>();
  private final Launcher before = BackgroundProcesses.launcher;

  /** Replaces the launcher of all commands until it is closed. */
  ThreadLauncher() {
    BackgroundProcesses.launcher = this;
  }

  @Override
  public ProcessHandle start(ProcessSpec replica) throws IOException {
    PrintWriter log =
        new PrintWriter(
            Files.newBufferedWriter(
                replica.logFile(), StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    Running running = new Running(replica.arguments().toArray(String[]::new), log);
    started.put(replica.folder(), running);
    running.thread.start();
    return running;
  }

  @Override
  public Optional<ProcessHandle> find(ProcessSpec replica) {
    return Optional.<ProcessHandle>ofNullable(started.get(replica.folder()))
        .filter(ProcessHandle::isAlive);
  }

  @Override
  public void close() {
    started.values().forEach(Running::destroy);
    started.values().forEach(running -> running.exit.join());
    BackgroundProcesses.launcher = before;
  }

  private static final class Running implements ProcessHandle {
    private final CompletableFuture<ProcessHandle> exit = new CompletableFuture<>();
    private final Thread thread;

    Running(String[] arguments, PrintWriter log) {
      thread =
          new Thread(
              () -> {
                try (log) {
                  Main.commandLine(arguments).setOut(log).setErr(log).execute(arguments);
                } finally {
                  exit.complete(this);
                }
              },
              "replica-command");
    }

    @Override
    public long pid() {
      return ProcessHandle.current().pid();
    }

    @Override
    public boolean isAlive() {
      return !exit.isDone();
    }

    @Override
    public CompletableFuture<ProcessHandle> onExit() {
      return exit.copy();
    }

    @Override
    public boolean destroy() {
      thread.interrupt();
      return true;
    }

    @Override
    public boolean destroyForcibly() {
      return destroy();
    }

    @Override
    public boolean supportsNormalTermination() {
      return true;
    }

    @Override
    public Optional<ProcessHandle> parent() {
      return Optional.empty();
    }

    @Override
    public Stream<ProcessHandle> children() {
      return Stream.empty();
    }

    @Override
    public Stream<ProcessHandle> descendants() {
      return Stream.empty();
    }

    @Override
    public Info info() {
      return ProcessHandle.current().info();
    }

    @Override
    public int compareTo(ProcessHandle other) {
      return Long.compare(pid(), other.pid());
    }
  }
}
