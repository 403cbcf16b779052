package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.message.TrialLoad;
import dev.lockstep.sql.server.Supervisor;
import dev.lockstep.sql.server.engine.DatabaseLocale;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.server.state.FewThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the present checkpoint into a scratch database when a client asks, one at a time and beside
 * the service. Safe for any number of threads.
 */
@NullMarked
public final class TrialLoads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TrialLoads.class);
  private static final int KEPT = 8;
  private static final int CLOSE_SECONDS = 30;
  private static final TrialLoad RUNNING = new TrialLoad(TrialLoad.Status.RUNNING, "");

  /** Does what a start does with a checkpoint. */
  public interface Loader {
    void load(Engine engine, Path checkpoint) throws IOException, SQLException;
  }

  private final int self;
  private final int major;
  private final DatabaseLocale locale;
  private final Loader loader;
  private final ExecutorService thread;
  private volatile boolean failed;
  private volatile @Nullable String obstacle;

  // Guarded by this.
  private final Map<Long, TrialLoad> trials = new LinkedHashMap<>();
  private @Nullable Path folder;
  private @Nullable Engine scratch;

  public TrialLoads(
      int self,
      int major,
      DatabaseLocale locale,
      Loader loader,
      Thread.UncaughtExceptionHandler onError) {
    this.self = self;
    this.major = major;
    this.locale = locale;
    this.loader = loader;
    thread =
        Executors.newSingleThreadExecutor(
            FewThreads.daemons(() -> "lockstep-" + self + "-sql-trial", onError));
  }

  /**
   * Says where its files are, and removes what a trial has left there when the process was killed.
   * Until then nothing is tried.
   */
  public synchronized void open(Path place) {
    folder = place;
    thread.execute(() -> discard(place));
  }

  /** Says how far a trial has come, and begins it if no other one runs. On the service's thread. */
  public TrialLoad ask(long id, Supplier<Snapshot> state) {
    return begin(id, state, (snapshot, place) -> run(snapshot, place, file -> {}));
  }

  /** The same, and hands over the checkpoint's file unless it has failed to load. */
  public TrialLoad ask(long id, Supplier<Snapshot> state, Consumer<Path> keeper) {
    return begin(id, state, (snapshot, place) -> runFor(keeper, snapshot, place));
  }

  private TrialLoad runFor(Consumer<Path> keeper, Snapshot snapshot, Path place) {
    AtomicBoolean kept = new AtomicBoolean();
    TrialLoad result = run(snapshot, place, keeper.andThen(file -> kept.set(true)));
    boolean isBlocked = result.status() == TrialLoad.Status.NOT_TRIED && !kept.get();
    obstacle = isBlocked ? result.reason() : null;
    return result;
  }

  private synchronized TrialLoad begin(
      long id, Supplier<Snapshot> state, BiFunction<Snapshot, Path, TrialLoad> trial) {
    Path place = folder;
    if (place == null || thread.isShutdown()) {
      return new TrialLoad(TrialLoad.Status.NOT_TRIED, "it is starting or stopping");
    }
    if (!trials.containsKey(id) && !trials.containsValue(RUNNING)) {
      Snapshot snapshot = state.get();
      trials.put(id, RUNNING);
      if (trials.size() > KEPT) {
        trials.remove(trials.keySet().iterator().next());
      }
      thread.execute(() -> finish(id, trial.apply(snapshot, place)));
    }
    return trials.getOrDefault(id, RUNNING);
  }

  private synchronized void finish(long id, TrialLoad result) {
    trials.put(id, result);
    if (result.status() != TrialLoad.Status.NOT_TRIED) {
      note(result.status() == TrialLoad.Status.LOADED);
    }
  }

  public void note(boolean loaded) {
    failed = !loaded;
  }

  /**
   * What is wrong with the last checkpoint that was tried or restored, and with the last trial for
   * a keeper.
   */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (failed) {
      warnings.add(
          "its checkpoint does not load, so backups and new replicas would fail; its log has the reason");
    }
    String reason = obstacle;
    if (reason != null) {
      warnings.add(
          "it cannot make a trial load, so the commands in data/service/loadable keep growing: "
              + reason);
    }
    return warnings;
  }

  private TrialLoad run(Snapshot snapshot, Path place, Consumer<Path> keeper) {
    try {
      Path checkpoint;
      // Through a file, because schema changes wait until the snapshot is closed.
      try (snapshot) {
        checkpoint = Files.createDirectories(place).resolve("checkpoint");
        try (OutputStream out = Files.newOutputStream(checkpoint)) {
          snapshot.writeTo(out);
        }
      }
      Path database = place.resolve("database");
      if (PostgresInstallation.find(major).isEmpty()) {
        keeper.accept(
            checkpoint); // none will ever be tried, and the kept commands must not fill the disk
      }
      TrialLoad result =
          load(
              PostgresServer.start(PostgresInstallation.require(major), database, 0, locale.name())
                  .engine(),
              checkpoint);
      if (result.status() == TrialLoad.Status.LOADED) {
        keeper.accept(checkpoint);
      }
      return result;
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      return new TrialLoad(TrialLoad.Status.NOT_TRIED, String.valueOf(e.getMessage()));
    } finally {
      discard(place);
    }
  }

  private TrialLoad load(Engine engine, Path checkpoint) {
    try {
      if (!hold(engine)) {
        return new TrialLoad(TrialLoad.Status.NOT_TRIED, "it is stopping");
      }
      loader.load(engine, checkpoint);
      return new TrialLoad(TrialLoad.Status.LOADED, "");
    } catch (IOException | SQLException | RuntimeException e) {
      LOG.warn("replica {}: its checkpoint does not load into a scratch database", self, e);
      return new TrialLoad(TrialLoad.Status.FAILED, String.valueOf(e.getMessage()));
    } finally {
      closeScratch();
    }
  }

  private synchronized boolean hold(Engine engine) {
    scratch = engine;
    return !thread.isShutdown();
  }

  private void closeScratch() {
    Engine engine;
    synchronized (this) {
      engine = scratch;
      scratch = null;
    }
    if (engine != null) {
      engine.close();
    }
  }

  /** Fails unless the snapshot of a loaded database has the bytes from which it was loaded. */
  public static void requireSame(Snapshot snapshot, Path checkpoint) throws IOException {
    Path again = checkpoint.resolveSibling("again");
    try (snapshot;
        OutputStream out = Files.newOutputStream(again)) {
      snapshot.writeTo(out);
    }
    long mismatch = Files.mismatch(checkpoint, again);
    Files.delete(again);
    if (mismatch >= 0) {
      throw new IOException("the loaded database has other rows than the checkpoint");
    }
  }

  private static void discard(Path place) {
    PostgresServer.discard(place.resolve("database"));
    try {
      Supervisor.empty(place);
    } catch (NoSuchFileException e) {
      LOG.trace("no trial has left anything", e);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("the files in {} cannot be removed", place, e);
    }
  }

  /** Ends a trial that runs by closing its database. */
  @Override
  public void close() {
    synchronized (this) {
      thread.shutdown();
    }
    closeScratch();
    try {
      thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
