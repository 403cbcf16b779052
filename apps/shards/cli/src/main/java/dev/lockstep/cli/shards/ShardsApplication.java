package dev.lockstep.cli.shards;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.apps.shards.Group;
import dev.lockstep.apps.shards.Groups;
import dev.lockstep.apps.shards.Shard;
import dev.lockstep.apps.shards.ShardRouter;
import dev.lockstep.apps.shards.ShardedStore;
import dev.lockstep.apps.shards.StoreFolder;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.RoutingClient;
import dev.lockstep.cli.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Registers {@code lockstep shards}, runs its groups, and lets {@code kv} use a store's folder. */
@NullMarked
public final class ShardsApplication implements Application {
  /** Set to {@code custom}, it lets {@code --service} choose a service other than {@code kv}. */
  static final String SERVICE = "shards.service";

  /** Called by {@link java.util.ServiceLoader}. */
  public ShardsApplication() {}

  @Override
  public String name() {
    return "shards";
  }

  @Override
  public Class<?> command() {
    return ShardsCommand.class;
  }

  @Override
  public Optional<GroupExtension> extension(Map<String, String> parameters) {
    String version = parameters.get(Group.PARAMETER);
    if (version == null) {
      return Optional.empty();
    } else if (!version.equals("1")) {
      throw new IllegalArgumentException(
          Group.PARAMETER + " is " + version + ", but this release knows only version 1");
    }
    parameters.forEach((name, value) -> {
      if (name.startsWith("shards.") && !(name.equals(SERVICE) && value.equals("custom"))) {
        throw new IllegalArgumentException(
            "a shard's only parameter is "
                + SERVICE
                + "=custom, not "
                + name
                + "="
                + Text.printable(value));
      }
    });
    return Optional.of(new Extension(parameters.containsKey(SERVICE)));
  }

  @Override
  public Optional<RoutingClient> connect(Path folder, Duration timeout) throws IOException {
    if (!StoreFolder.exists(folder)) {
      if (!Files.exists(folder.resolve("cluster.yaml"))
          && !Files.exists(folder.resolve("client.yaml"))) {
        StoreFolder.refuseMisnamedFile(folder);
      }
      return Optional.empty();
    }
    Groups groups = StoreFolder.open(folder).connect(timeout);
    ShardedStore store = new ShardedStore(new ShardRouter(groups, timeout));
    return Optional.of(new RoutingClient(store.invoker(), groups.maxCommandBytes(), store::close));
  }

  private record Extension(boolean isCustom) implements GroupExtension {
    @Override
    public Optional<String> service() {
      return isCustom ? Optional.empty() : Optional.of("kv");
    }

    @Override
    public Executable wrap(ServiceHost host, Executable service) {
      return Shard.around(service);
    }

    @Override
    public List<String> restoreWarnings() {
      return List.of(
          "The group is a shard. Clients refuse it until 'lockstep shards reconcile' has run. Ranges that it adopted after the backup are LOST, unless another group's backup holds them. If you restore several groups, restore them all before you reconcile.");
    }
  }
}
