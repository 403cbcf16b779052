package dev.lockstep.cli;

import dev.lockstep.cli.options.Quantities;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The group that an application's command calls: its first argument, with a timeout. */
@NullMarked
public abstract class ApplicationArgument {

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder of the cluster, or of one of its clients.")
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "30",
      description = "How long to wait for the replicas, for each call (default: ${DEFAULT-VALUE}).")
  private int timeout;

  public Path directory() {
    return directory;
  }

  /** How long to wait for each call. */
  public Duration timeout() {
    return Duration.ofSeconds(timeout);
  }

  /** Opens the client of a group that has this parameter, which {@code init} names. */
  public ClientDirectory open(String parameter, String init) throws IOException {
    Quantities.callTimeout(timeout); // a mistake in the command is reported first
    ClientDirectory client = ClientFolders.open(directory);
    requireParameter(directory, client.cluster().parameters(), parameter, init);
    return client;
  }

  /** Throws unless the folder's group has this parameter, which {@code init} sets. */
  public static void requireParameter(
      Path folder, Map<String, String> parameters, String parameter, String init)
      throws IOException {
    if (!parameters.containsKey(parameter)) {
      throw new IOException(folder + " belongs to a group that was not made by '" + init + "'");
    }
  }

  public ServiceProxy connect(ClientDirectory client) {
    return ClientFolders.connect(client, timeout());
  }
}
