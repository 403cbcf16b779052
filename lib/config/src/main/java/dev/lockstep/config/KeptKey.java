package dev.lockstep.config;

import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A replica's folder of which the signing key is left, but not all that a start needs. */
@NullMarked
public record KeptKey(Path folder, int id, ReplicaCredentials keys) {
  private static final String SETTINGS = "replica.yaml";

  /** Whether the folder is one, and has no data. */
  public static boolean isIn(Path folder) {
    return Files.exists(folder.resolve("signing-key.pem"))
        && !Files.exists(folder.resolve("data"))
        && !Stream.of(SETTINGS, "tls-key.pem", "tls-certificate.pem")
            .map(folder::resolve)
            .allMatch(Files::exists);
  }

  /** Those of the view's replicas that stay. Changes nothing. */
  public static List<KeptKey> find(ClusterDirectory target, View view, List<Integer> leaving)
      throws IOException {
    List<KeptKey> found = new ArrayList<>();
    for (View.Member member : view.everybody().toList()) {
      int id = member.replica();
      Path folder = target.replica(id);
      if (!leaving.contains(id) && isIn(folder)) {
        Path file = folder.resolve("signing-key.pem");
        ReplicaCredentials keys = ReplicaCredentials.withSigningKey(file, "replica-" + id);
        if (!keys.signingPublicKey().equals(Contact.of(member, target.cluster()).signingKey())) {
          throw new IOException(file + " is not the key of replica " + id);
        }
        found.add(new KeptKey(folder, id, keys));
      }
    }
    return found;
  }

  /** Completes the folder, and puts the pin of its new TLS key into {@code cluster.yaml}. */
  public ClusterDirectory rebuild(ClusterDirectory target) throws IOException {
    ClusterConfig cluster = target.cluster().withTlsPin(id, keys.tlsPin());
    ClusterDirectory changed = target.with(cluster);
    keys.replaceTls(folder);
    if (!Files.exists(folder.resolve(SETTINGS))) {
      ReplicaDirectory.writeSettings(
          folder,
          ReplicaSettings.defaults(cluster.member(id), Path.of("data"), Durability.DURABLE)
              .withRoomFor(cluster));
    }
    return changed;
  }
}
