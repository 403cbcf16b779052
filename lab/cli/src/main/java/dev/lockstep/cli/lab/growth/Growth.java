package dev.lockstep.cli.lab.growth;

import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Takes a {@link Scenario} through its four stages. */
@NullMarked
public final class Growth {
  /** The end of each stage's first line of progress. */
  public static final String PREPARING = "preparing";

  private static final int VIEW_CHANGES = 100;
  private static final int PATIENCE_SECONDS = 60;

  /** A refusal costs a session, and a client may open only 4,096 of those in a minute. */
  private static final int REFUSED_PAUSE_MILLIS = 20;

  private Growth() {}

  /** The scenarios of all applications, by name. */
  public static List<Scenario> scenarios() {
    return ServiceLoader.load(Scenario.class).stream()
        .map(ServiceLoader.Provider::get)
        .sorted(Comparator.comparing(Scenario::name))
        .toList();
  }

  /** Runs it with this percentage of its sizes. */
  public static GrowthTable run(Scenario scenario, int percent, Consumer<String> progress)
      throws IOException, InterruptedException {
    int size = Math.max(10, (int) ((long) scenario.size() * percent / 100));
    GrowthTable table = new GrowthTable(scenario.name(), size);
    String[] stage = {""};
    Programs programs = new Programs();
    Cleanup cleanup = new Cleanup(programs::close);
    try (cleanup;
        ProcessRig rig =
            new ProcessRig(programs, table, item -> progress.accept(stage[0] + item))) {
      scenario.found(rig);
      int entries = 0;
      for (boolean isAged : List.of(false, true)) {
        for (int next : List.of(size, 10 * size)) {
          stage[0] =
              "%s, %s, %d entries: ".formatted(scenario.name(), isAged ? "aged" : "fresh", next);
          progress.accept(stage[0] + PREPARING);
          scenario.resize(rig, entries, next);
          entries = next;
          if (isAged && next == size) {
            age(rig);
          }
          scenario.measure(rig, next);
          rig.command("status", 1, "status g");
        }
      }
      return table;
    } catch (IOException | InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException(stage[0] + (e instanceof ExecutionException ? e.getCause() : e), e);
    }
  }

  private static void age(Rig rig) throws Exception {
    Path group = rig.folder().resolve("g");
    ManagerKey key = ManagerKey.load(group.resolve("manager/key.pem"));
    for (int i = 1; i <= VIEW_CHANGES; i++) {
      byte[] client = new byte[16];
      Arrays.fill(client, (byte) i);
      revoke(ClientFolders.open(group), key, new Bytes(client));
    }
    rig.down();
    rig.lockstep("up g");
  }

  /** On connections of its own, because replicas slow down one that keeps asking for views. */
  private static void revoke(ClientDirectory folder, ManagerKey key, Bytes client)
      throws InterruptedException, ExecutionException {
    try (ServiceProxy proxy = ClientFolders.connect(folder, Duration.ofSeconds(PATIENCE_SECONDS))) {
      GroupManager manager = new GroupManager(folder.cluster(), proxy, List.of(key));
      FutureTask<View> next =
          new FutureTask<>(
              () -> manager.change(change -> change.withRevoked(client), PATIENCE_SECONDS));
      Thread.ofVirtual().start(next);
      // A view begins some instances later, for which an idle group would take a second.
      while (!next.isDone()) {
        boolean isRefused =
            proxy.invokeOrderedAsync(new byte[0]).handle((_, failure) -> failure != null).join();
        Thread.sleep(isRefused ? REFUSED_PAUSE_MILLIS : 2);
      }
      next.get();
    }
  }
}
