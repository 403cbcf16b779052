package dev.lockstep.cli;

import dev.lockstep.config.Durability;
import dev.lockstep.config.Hosts;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The picocli mixin that says where the replicas of a new cluster run. Most {@code init} commands
 * use its subclass {@link InitOptions}, which also writes the cluster.
 */
@NullMarked
public class PlacementOptions {
  private static final int PORTS_PER_REPLICA = 10;
  private static final int MAX_PORT = 65_535;

  @Parameters(paramLabel = "DIR", description = "The folder to create.")
  private Path directory;

  @Option(
      names = "--host-list",
      paramLabel = "HOST",
      converter = HostConverter.class,
      split = ",",
      description = "Names or addresses of the replicas' machines (default: all on this one).")
  private @Nullable List<String> hosts;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "First port of a machine; each replica there takes ten (default: ${DEFAULT-VALUE}).")
  private int basePort;

  @Option(
      names = "--durability",
      paramLabel = "durable|memory|async",
      defaultValue = "durable",
      description =
          "durable: nothing is lost even if all machines lose power; memory: written but not"
              + " synced; async: synced in the background (default: ${DEFAULT-VALUE}).")
  private Durability durability;

  @Spec(Spec.Target.MIXEE)
  CommandSpec spec;

  /** Assign the instance to the command's {@code @Mixin} field. */
  public PlacementOptions(int defaultBasePort) {
    basePort = defaultBasePort;
  }

  /** The folder to make. */
  public Path directory() {
    return directory;
  }

  /** The first port of each machine. */
  public int basePort() {
    return basePort;
  }

  /** The durability of the new replicas. */
  public Durability durability() {
    return durability;
  }

  /** The number of machines in {@code --host-list}, if it was given. */
  public OptionalInt hostCount() {
    return hosts == null ? OptionalInt.empty() : OptionalInt.of(hosts.size());
  }

  /**
   * One host for each replica. Warns of doubtful ones.
   *
   * @throws ParameterException if the hosts or the ports do not suffice
   */
  public List<String> hosts(int replicas) {
    List<String> places = hosts == null ? Collections.nCopies(replicas, "127.0.0.1") : hosts;
    if (places.size() != replicas) {
      throw bad(
          "--host-list names %d machines, but there are %d replicas"
              .formatted(places.size(), replicas));
    }
    int sharing =
        places.stream().mapToInt(place -> Collections.frequency(places, place)).max().orElse(1);
    int most = MAX_PORT + 1 - sharing * PORTS_PER_REPLICA;
    if (basePort < 1 || basePort > most) {
      throw bad("--base-port is " + basePort + " but must be 1 to " + most);
    }
    warnOf(places);
    return places;
  }

  /** On standard error, so that the output of {@code --json} stays one object. */
  void warnOf(List<String> places) {
    PrintWriter err = spec.commandLine().getErr();
    Hosts.doubts(places).forEach(doubt -> err.println("WARNING: " + doubt + "."));
    err.flush();
  }

  ParameterException bad(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
