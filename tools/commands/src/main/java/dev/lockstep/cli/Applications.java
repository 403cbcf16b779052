package dev.lockstep.cli;

import dev.lockstep.cli.cluster.LedgeredExtension;
import dev.lockstep.cli.cluster.NodeProcesses;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The {@link Application}s on the class path. */
@NullMarked
public final class Applications {
  private static final List<Application> ALL =
      ServiceLoader.load(Application.class, Application.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .sorted(Comparator.comparing(Application::name))
          .toList();

  private Applications() {}

  /** Sorted by name. */
  public static List<Application> all() {
    return ALL;
  }

  /** Lets the application of a folder, if any, refuse a core command. */
  public static void checkUse(CoreCommand command, Path folder) throws IOException {
    Optional<GroupExtension> marked = markedIn(folder);
    marked.orElseGet(() -> byParameters(folder)).checkCommand(command, folder);
  }

  /** A folder that cannot be read is left to the command, which may not need its parameters. */
  private static GroupExtension byParameters(Path folder) {
    Path own = folder.resolve("cluster.yaml");
    try {
      return extension(
          ClusterDirectory.open(Files.exists(own) ? folder : folder.resolve("..")).cluster());
    } catch (IOException e) {
      return GroupExtension.NONE;
    }
  }

  private static Optional<GroupExtension> markedIn(Path folder) throws IOException {
    for (Application application : ALL) {
      Optional<GroupExtension> found = application.extensionIn(folder);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** The {@link GroupExtension#nodes} of a replica's group, also if its parameters are wrong. */
  public static Optional<NodeProcesses> nodes(Path folder, ClusterConfig cluster)
      throws IOException {
    try {
      return markedIn(folder).orElseGet(() -> extension(cluster.parameters())).nodes();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** How a new member of a cluster folder is started; empty for {@code lockstep replica}. */
  public static Optional<Function<ReplicaDirectory, ReplicaProcesses.Command>> replicaCommand(
      Path folder) throws IOException {
    GroupExtension extension = markedIn(folder).orElseGet(() -> byParameters(folder));
    return extension
        .nodes()
        .map(nodes -> replica -> new ReplicaProcesses.Command(nodes.of(replica).arguments(), null));
  }

  /** What applications add to the core commands for the group of this folder. */
  public static GroupExtension extensionOf(ClusterDirectory directory) throws IOException {
    GroupExtension named = extension(directory.cluster());
    return named == GroupExtension.NONE ? markedIn(directory.path()).orElse(named) : named;
  }

  /** The same for one of the group's replicas. */
  public static GroupExtension extensionOfReplica(ReplicaDirectory replica) throws IOException {
    GroupExtension named = extension(replica.cluster());
    return named == GroupExtension.NONE ? markedIn(replica.path()).orElse(named) : named;
  }

  /** What applications add to the core commands for this group. */
  public static GroupExtension extension(ClusterConfig cluster) throws IOException {
    try {
      return extension(cluster.parameters());
    } catch (IllegalArgumentException e) {
      throw new IOException("cluster.yaml: " + e.getMessage(), e);
    }
  }

  public static GroupExtension extension(Map<String, String> all) {
    Map<String, String> parameters = ReservedParameters.forService(all);
    List<Application> asked =
        ALL.stream().filter(each -> each.extension(parameters).isPresent()).toList();
    if (asked.size() == 2 && parameters.containsKey(GroupExtension.LEDGER)) {
      GroupExtension one = asked.get(0).extension(parameters).orElseThrow();
      GroupExtension other = asked.get(1).extension(parameters).orElseThrow();
      GroupExtension inner = one.fitsInLedger() ? one : other;
      GroupExtension ledger = one.fitsInLedger() ? other : one;
      if (inner.fitsInLedger() && ledger.service().isEmpty()) {
        return new LedgeredExtension(ledger, inner);
      }
    }
    if (asked.size() > 1) {
      throw new IllegalArgumentException(
          "a group cannot run both '%s' and '%s'"
              .formatted(asked.get(0).name(), asked.get(1).name()));
    }
    GroupExtension found =
        asked.isEmpty() ? null : asked.get(0).extension(parameters).orElseThrow();
    if (found == null && parameters.containsKey(GroupExtension.LEDGER)) {
      throw new IllegalArgumentException("a ledger needs lockstep-ledger-cli on the class path");
    }
    return found == null ? GroupExtension.NONE : found;
  }
}
