package dev.lockstep.launch;

import dev.lockstep.launch.ProcessEvent.Kind;
import dev.lockstep.storage.PrivateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Starts, awaits and stops background processes. They need not belong to one group. */
@NullMarked
public final class LocalProcesses {
  private static final int POLL_MILLIS = 100;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Launcher launcher;
  private final LongSupplier nanos;
  private final Consumer<ProcessEvent> listener;

  /** The listener is called on the caller's thread, except for {@link Kind#FINISHING}. */
  public LocalProcesses(Launcher launcher, Consumer<ProcessEvent> listener) {
    this(launcher, listener, System::nanoTime);
  }

  LocalProcesses(Launcher launcher, Consumer<ProcessEvent> listener, LongSupplier nanos) {
    this.nanos = nanos;
    this.launcher = launcher;
    this.listener = listener;
  }

  /** The process, if it was started through the launcher and still runs. */
  public Optional<ProcessHandle> find(ProcessSpec process) throws IOException {
    return launcher.find(process);
  }

  /**
   * Starts the processes that do not run, and waits for all. A process that is given up keeps
   * running.
   *
   * @param timeout the longest time in which none of them advances
   * @return whether all are ready or retired
   */
  public boolean up(List<ProcessSpec> processes, Duration timeout)
      throws IOException, InterruptedException {
    return await(launch(processes), timeout);
  }

  private List<RunningProcess> launch(List<ProcessSpec> processes) throws IOException {
    for (ProcessSpec process : processes) {
      if (!process.probe().isRetired() && launcher.find(process).isEmpty()) {
        process.probe().checkStart();
      }
    }
    List<RunningProcess> waiting = new ArrayList<>();
    for (ProcessSpec process : processes) {
      if (process.probe().isRetired()) {
        report(process, Kind.RETIRED, "");
      } else {
        RunningProcess running = start(process);
        Kind kind = running.isNew() ? Kind.STARTED : Kind.ALREADY_RUNNING;
        report(process, kind, Long.toString(running.handle().pid()));
        waiting.add(running);
      }
    }
    return waiting;
  }

  /**
   * Stops a process and starts it again. It is never killed.
   *
   * @return whether it is ready or retired
   * @throws GroupException if it does not stop within the timeout
   */
  public boolean restart(ProcessSpec process, Duration timeout)
      throws IOException, InterruptedException {
    return restart(List.of(process), () -> stop(process, timeout), timeout);
  }

  /** Restarts processes at the same time, and kills those that do not stop in time. */
  public boolean restartTogether(List<ProcessSpec> processes, Duration killAfter, Duration timeout)
      throws IOException, InterruptedException {
    return restart(processes, () -> end(processes, killAfter), timeout);
  }

  /** Whether a restart has begun, and since then it was neither seen ready nor taken down. */
  public static boolean isRestartUnfinished(ProcessSpec process) {
    return Files.exists(restartMark(process));
  }

  private static Path restartMark(ProcessSpec process) {
    return process.pidFile().resolveSibling(process.pidFile().getFileName() + ".restarting");
  }

  /** Returns whether the processes have ended. */
  private interface Stop {
    boolean run() throws IOException, InterruptedException;
  }

  /** SIGTERM and Ctrl-C wait for the new start. After SIGKILL, the marks say what is left. */
  private boolean restart(List<ProcessSpec> processes, Stop stop, Duration timeout)
      throws IOException, InterruptedException {
    for (ProcessSpec process : processes) {
      Files.write(restartMark(process), new byte[0]);
    }
    CompletableFuture<Void> started = new CompletableFuture<>();
    Thread hook =
        new Thread(
            () -> {
              processes.forEach(process -> report(process, Kind.FINISHING, ""));
              started.join();
            },
            "finish-restart");
    Runtime.getRuntime().addShutdownHook(hook);
    List<RunningProcess> waiting;
    try {
      if (!stop.run()) {
        throw new GroupException(
            processes.stream().map(ProcessSpec::name).collect(Collectors.joining(" or "))
                + " does not stop");
      }
      waiting = launch(processes);
    } finally {
      started.complete(null);
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException ignored) {
        // The JVM is ending.
      }
    }
    return await(waiting, timeout);
  }

  /** Starts a process unless it runs. Neither waits nor reports. */
  public RunningProcess start(ProcessSpec process) throws IOException {
    Optional<ProcessHandle> running = launcher.find(process);
    if (running.isPresent()) {
      return new RunningProcess(process, running.get(), false, 0);
    }
    long offset = Files.exists(process.logFile()) ? Files.size(process.logFile()) : 0;
    PrivateFolder.ensure(process.folder());
    return new RunningProcess(process, launcher.start(process), true, offset);
  }

  private boolean await(List<RunningProcess> waiting, Duration timeout)
      throws IOException, InterruptedException {
    ProgressWatch watch = new ProgressWatch(timeout, nanos);
    Map<RunningProcess, Long> reportedAt = new HashMap<>();
    boolean all = true;
    while (!waiting.isEmpty()) {
      List<ProcessEvent> timeouts = new ArrayList<>();
      // Asked before the round too, because slow probes must not use up the time of the others.
      boolean hadStalled = watch.hasStalled();
      for (RunningProcess process : List.copyOf(waiting)) {
        ProcessSpec spec = process.spec();
        Readiness readiness = spec.probe().check(process);
        Optional<ProcessEvent> outcome = outcome(process, readiness);
        if (outcome.isPresent()) {
          waiting.remove(process);
          watch.advance();
          if (outcome.get().kind() != Kind.EXITED) {
            Files.deleteIfExists(restartMark(spec));
          }
          listener.accept(outcome.get());
          all &= outcome.get().kind() == Kind.READY || outcome.get().kind() == Kind.RETIRED;
          continue;
        }
        long now = nanos.getAsLong();
        Optional<String> news = watch.look(spec.logFile(), readiness.progress());
        if (news.isPresent()
            || now - reportedAt.computeIfAbsent(process, any -> now) > PROGRESS_NANOS) {
          reportedAt.put(process, now);
          report(
              spec,
              news.isPresent() ? Kind.ADVANCING : Kind.WAITING,
              news.orElse(process.lastLine()));
        }
        String cause = readiness.cause().isEmpty() ? "" : " (" + readiness.cause() + ")";
        timeouts.add(
            new ProcessEvent(
                spec,
                Kind.TIMED_OUT,
                readiness.description() + " after " + watch.standstill() + cause));
      }
      if (!waiting.isEmpty()) {
        if (hadStalled && watch.hasStalled()) {
          timeouts.forEach(listener);
          return false;
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
    return all;
  }

  /** Empty while the process is worth waiting for. */
  private static Optional<ProcessEvent> outcome(RunningProcess process, Readiness readiness)
      throws IOException {
    ProcessSpec spec = process.spec();
    // Read before isRetired: a replica that retires writes its notice, and then exits.
    boolean alive = ProcessTable.isRunning(process.handle());
    if (spec.probe().isRetired()) {
      return Optional.of(new ProcessEvent(spec, Kind.RETIRED, ""));
    }
    if (!alive) {
      new PidFile(spec.pidFile()).forget();
      return Optional.of(new ProcessEvent(spec, Kind.EXITED, process.lastLine()));
    }
    if (readiness.state() != Readiness.State.WAITING) {
      Kind kind = readiness.state() == Readiness.State.READY ? Kind.READY : Kind.WRONG;
      return Optional.of(new ProcessEvent(spec, kind, readiness.description()));
    }
    return Optional.empty();
  }

  /**
   * Asks the processes to stop, and kills those that still run after the timeout. A process that
   * something else started is left alone.
   *
   * @return whether none runs any more
   * @throws IOException if a process survives being killed for another timeout
   */
  public boolean down(List<ProcessSpec> processes, Duration timeout)
      throws IOException, InterruptedException {
    for (ProcessSpec process : processes) {
      Files.deleteIfExists(restartMark(process));
    }
    return end(processes, timeout);
  }

  private boolean end(List<ProcessSpec> processes, Duration timeout)
      throws IOException, InterruptedException {
    Map<ProcessSpec, ProcessHandle> stopping = new LinkedHashMap<>();
    boolean all = true;
    for (ProcessSpec process : processes) {
      Optional<ProcessHandle> running = launcher.find(process);
      if (running.isPresent()) {
        askToStop(process, running.get());
        stopping.put(process, running.get());
        continue;
      }
      Optional<String> unmanaged = process.probe().unmanagedProcess();
      if (unmanaged.isPresent()) {
        all = false;
        report(process, Kind.UNMANAGED, unmanaged.get());
      } else {
        new PidFile(process.pidFile()).forget();
        report(process, Kind.NOT_RUNNING, "");
      }
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Map.Entry<ProcessSpec, ProcessHandle> each : stopping.entrySet()) {
      ProcessSpec process = each.getKey();
      boolean stopped = exits(each.getValue(), deadline - System.nanoTime());
      if (!stopped) {
        // Looked up again: it may have exited meanwhile, and its id may have been reused.
        launcher.find(process).ifPresent(ProcessHandle::destroyForcibly);
        if (!exits(each.getValue(), timeout.toNanos())) {
          throw new IOException(process.name() + " cannot be stopped");
        }
      }
      new PidFile(process.pidFile()).forget();
      report(process, stopped ? Kind.STOPPED : Kind.KILLED, "");
    }
    return all;
  }

  /**
   * Asks one process to stop, and never kills it.
   *
   * @return false if it still runs after the timeout
   */
  public boolean stop(ProcessSpec process, Duration timeout)
      throws IOException, InterruptedException {
    Optional<ProcessHandle> running = launcher.find(process);
    running.ifPresent(handle -> askToStop(process, handle));
    return running.isEmpty() || exits(running.get(), timeout.toNanos());
  }

  private static void askToStop(ProcessSpec process, ProcessHandle handle) {
    try {
      JavaOptions.keepHeap(handle, process.folder());
    } catch (IOException ignored) {
      // A process must also stop on a full disk.
    }
    handle.destroy();
  }

  private static boolean exits(ProcessHandle process, long nanos) throws InterruptedException {
    long began = System.nanoTime();
    Future<ProcessHandle> exit = process.onExit();
    while (true) {
      try {
        exit.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        return true;
      } catch (TimeoutException e) {
        boolean runs = ProcessTable.isRunning(process);
        if (!runs || System.nanoTime() - began >= nanos) {
          return !runs;
        }
      } catch (ExecutionException e) {
        throw new IllegalStateException("cannot wait for a process to exit", e);
      }
    }
  }

  private void report(ProcessSpec process, Kind kind, String detail) {
    listener.accept(new ProcessEvent(process, kind, detail));
  }
}
