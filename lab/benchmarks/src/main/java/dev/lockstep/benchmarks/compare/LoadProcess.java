package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The process of a {@link LoadMain}, and the folder that its group writes in. Neither is left
 * behind, also when this process is interrupted.
 */
final class LoadProcess implements AutoCloseable {
  private static final int END_SECONDS = 10;
  private static final int ATTEMPTS = 20;

  /** Lockstep runs as its launch script has it run. */
  private static final List<String> AS_LAUNCHED =
      Stream.concat(ProcessCluster.COMPILERS.stream(), ProcessCluster.CLASSES.stream()).toList();

  private final Path folder = Files.createTempDirectory("lockstep-compare-");
  private final Process process;
  private final Thread atExit = new Thread(this::end, "compare-cleanup");
  private final CompletableFuture<Void> limit;
  private volatile boolean tookTooLong;

  /**
   * @param mostSeconds after which it is ended, whatever it does
   */
  LoadProcess(Plan.Stage stage, Plan plan, String peersClassPath, long mostSeconds)
      throws IOException {
    String own = System.getProperty("java.class.path");
    List<String> command =
        new ArrayList<>(
            JavaProcess.command(
                LoadMain.class,
                Sides.isPeer(stage.side()) ? peersClassPath + File.pathSeparator + own : own,
                folder.toString(),
                Sides.isLockstep(stage.side()) ? AS_LAUNCHED : List.of()));
    command.add(
        new ObjectMapper()
            .writeValueAsString(
                new LoadMain.Order(
                    stage.side(),
                    stage.loads(),
                    plan.warmupSeconds(stage),
                    plan.seconds(),
                    folder)));
    process = new ProcessBuilder(command).redirectError(log().toFile()).start();
    Runtime.getRuntime().addShutdownHook(atExit);
    limit =
        CompletableFuture.runAsync(
            () -> {
              tookTooLong = true;
              endProcess();
            },
            CompletableFuture.delayedExecutor(mostSeconds, TimeUnit.SECONDS));
  }

  private Path log() {
    return folder.resolve("clients.log");
  }

  /**
   * Passes on what it reports, until it ends.
   *
   * @return why it ended before its work was done, if it did and has not reported so
   */
  String follow(Consumer<LoadMain.Report> reports) throws IOException {
    try (BufferedReader out = process.inputReader()) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        if (line.startsWith(LoadMain.PREFIX)) {
          reports.accept(
              new ObjectMapper()
                  .readValue(line.substring(LoadMain.PREFIX.length()), LoadMain.Report.class));
        }
      }
    }
    return tookTooLong ? "it took too long" : JavaProcess.lastLine(log());
  }

  /** It ends with its input, and its replicas with theirs; who hangs is killed. */
  private synchronized void endProcess() {
    List<ProcessHandle> replicas = process.descendants().toList();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
        replicas.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    } catch (IOException | InterruptedException e) {
      replicas.forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private synchronized void end() {
    endProcess();
    for (int attempt = 1; ; attempt++) {
      try {
        ProcessCluster.deleteTree(folder);
        return;
      } catch (IOException e) {
        // Replicas whose clients have ended may write for a moment.
        if (attempt == ATTEMPTS) {
          throw new UncheckedIOException(folder + " cannot be removed", e);
        }
      }
      try {
        TimeUnit.MILLISECONDS.sleep(100);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  @Override
  public void close() {
    limit.cancel(false);
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // This process is ending, and the hook runs or has run.
      return;
    }
  }
}
