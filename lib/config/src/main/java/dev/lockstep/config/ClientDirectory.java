package dev.lockstep.config;

import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ClusterTrust;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;

/**
 * The folder of one client: {@value #FILE}, its key and its certificate. Checked as a whole.
 *
 * @param path the folder
 * @param clusterFile the file that {@code cluster} was read from
 * @param views how the group was seen to change
 */
public record ClientDirectory(
    Path path,
    Path clusterFile,
    ClusterConfig cluster,
    ClientSettings settings,
    ClientCredentials credentials,
    KnownViews views) {

  static final String FILE = "client.yaml";

  /**
   * Reads and checks everything that a client needs.
   *
   * @param path the folder
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ClientDirectory open(Path path) throws IOException {
    Path file = path.resolve(FILE);
    Folders.require(
        file,
        path
            + " is not a client folder: it has no "
            + FILE
            + "; 'lockstep init' and 'lockstep client-cert' create one");
    ClientFile read = ClientFile.read(file);
    ClusterConfig cluster = ClusterFile.read(read.cluster());
    ClientCredentials credentials = ClientCredentials.load(path);
    boolean endorsed = credentials.endorsement().length() > 0;
    if (endorsed == cluster.isOpen()) {
      throw new ConfigException(
          path
              + " is the folder of a client with"
              + (endorsed ? "" : "out")
              + " an endorsement, but "
              + read.cluster()
              + (cluster.isOpen() ? " is open to everybody" : " wants one")
              + "; 'lockstep client-cert' creates a matching client");
    }
    KnownViews views = KnownViews.in(read.cluster().resolveSibling(KnownViews.FILE), cluster);
    ClusterTrust trust = cluster.trust();
    trust.follow(views.newest(cluster.view()));
    if (!cluster.isOpen() && !trust.isClient(new X509Certificate[] {credentials.certificate()})) {
      Instant end = trust.endOf(credentials.certificate());
      boolean withAuthority = end.isBefore(credentials.certificate().getNotAfter().toInstant());
      throw new ConfigException(
          path
              + " holds a certificate that "
              + (end.isBefore(Instant.now())
                  ? "expired at "
                      + end
                      + (withAuthority
                          ? " with its authority; add another with 'lockstep client-authority'"
                          : "")
                  : "the client authority of "
                      + read.cluster()
                      + " did not issue, or whose authority was dropped, or that is not valid yet, or the file 'views' beside it is too old")
              + "; 'lockstep client-cert DIR NAME --renew' renews it");
    }
    return new ClientDirectory(path, read.cluster(), cluster, read.settings(), credentials, views);
  }

  /** Everything that is in force, defaults included, as YAML. No secrets. */
  public String effective() {
    return ClusterFile.write(cluster) + "\n" + new ClientFile(clusterFile, settings).write();
  }
}
