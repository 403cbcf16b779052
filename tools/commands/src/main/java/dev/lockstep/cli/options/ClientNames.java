package dev.lockstep.cli.options;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The clients that a command's options name, and how they are shown. */
@NullMarked
public final class ClientNames {
  public static final String HELP =
      "A name from 'lockstep client-cert', or an identity like c12ab-34cd.";

  private ClientNames() {}

  public static UUID identity(Path folder, String client) throws IOException {
    ClientDirectory own = ClientFolders.open(folder);
    ClientId id =
        ClusterDirectory.open(own.clusterFile().toAbsolutePath().resolveSibling("").normalize())
            .clientId(client);
    return new UUID(id.high(), id.low());
  }

  /** Empty unless the text is an identity. */
  public static Optional<UUID> parse(String text) {
    return RevokedClients.parse(text).map(id -> new UUID(id.high(), id.low()));
  }

  public static String show(UUID client) {
    return new ClientId(client.getMostSignificantBits(), client.getLeastSignificantBits())
        .toString();
  }
}
