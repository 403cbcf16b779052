package dev.lockstep.cli;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.client.ClientConfig.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Opens the client that a command's DIR argument means. */
@NullMarked
public final class ClientFolders {
  private ClientFolders() {}

  /** The client in this folder, or the first client of the cluster in it. */
  public static ClientDirectory open(Path folder) throws IOException {
    return ClientDirectory.open(
        Files.isRegularFile(folder.resolve("client.yaml"))
            ? folder
            : ClusterDirectory.open(folder).firstClient());
  }

  /** A proxy of the client whose calls end after the timeout. */
  public static ServiceProxy connect(ClientDirectory client, Duration timeout) {
    return builder(client, timeout).build();
  }

  /** The same, for further settings. */
  public static ServiceProxy.Builder builder(ClientDirectory client, Duration timeout) {
    Timing timing =
        client.settings().timing().withCallTimeout(TimeUnit.MICROSECONDS.convert(timeout));
    return ServiceProxy.builder(client)
        .settings(new ClientSettings(timing, client.settings().queuedCalls()));
  }
}
