package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.Groups;
import dev.lockstep.apps.shards.StoreFolder;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ManagerKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The store that a command is about: its first argument. */
@NullMarked
final class StoreArgument {

  @Parameters(index = "0", paramLabel = "STORE", description = "The folder of the store.")
  private Path folder;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "30",
      description = "How long to wait for a group, for each call (default: ${DEFAULT-VALUE}).")
  private int timeout;

  /** Made by picocli. */
  StoreArgument() {}

  Path folder() {
    return folder;
  }

  Duration timeout() throws IOException {
    return Quantities.callTimeout(timeout);
  }

  Groups connect() throws IOException {
    return StoreFolder.open(folder).connectAsMover(timeout());
  }

  /** Reads the managers' keys of all groups, and creates the movers that are missing. */
  static Map<String, List<ManagerKey>> prepare(StoreFolder store) throws IOException {
    Map<String, List<ManagerKey>> keys = new LinkedHashMap<>();
    List<ClusterDirectory> clusters = new ArrayList<>();
    for (Map.Entry<String, Path> group : store.groups().entrySet()) {
      ClusterDirectory cluster = ClusterDirectory.open(group.getValue());
      StoreFolder.requireShard(group.getValue(), cluster.cluster());
      keys.put(group.getKey(), cluster.managerKeys());
      clusters.add(cluster);
    }
    for (ClusterDirectory cluster : clusters) {
      if (!Files.exists(cluster.client(StoreFolder.MOVER))) {
        cluster.issueClient(StoreFolder.MOVER);
      }
    }
    return keys;
  }
}
