package dev.lockstep.config;

import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The folder of one replica: {@value #FILE}, its keys and certificate, and its data. Checked as a
 * whole.
 *
 * @param path the folder
 * @param clusterFile the file that {@code cluster} was read from
 * @param views how the group was seen to change
 */
public record ReplicaDirectory(
    Path path,
    Path clusterFile,
    ClusterConfig cluster,
    ReplicaSettings settings,
    ReplicaCredentials credentials,
    KnownViews views) {

  static final String FILE = "replica.yaml";

  private static final String RETIRED = "retired";

  /**
   * Reads and checks everything that a replica needs to start.
   *
   * @param path the folder
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ReplicaDirectory open(Path path) throws IOException {
    return open(path, UnaryOperator.identity());
  }

  /**
   * The same for a replica that its {@code cluster.yaml} may lack, because it has joined a
   * certified view since.
   */
  public static ReplicaDirectory openAsOf(Path path, View view) throws IOException {
    return open(path, cluster -> Contact.addAll(view, cluster));
  }

  private static ReplicaDirectory open(Path path, UnaryOperator<ClusterConfig> completion)
      throws IOException {
    ReplicaDirectory read = openWithoutKeys(path, completion);
    if (read.isRetired()) {
      throw new ConfigException(read.retirementNotice());
    }
    ReplicaCredentials credentials = ReplicaCredentials.load(path);
    ClusterConfig.Member member = read.cluster.member(read.settings.id());
    read.requireSame(member.tlsPin(), credentials.tlsPin(), "tls-pin", "tls-key.pem");
    read.requireSame(
        member.signingKey(), credentials.signingPublicKey(), "signing-key", "signing-key.pem");
    return new ReplicaDirectory(
        path, read.clusterFile, read.cluster, read.settings, credentials, read.views);
  }

  /**
   * Reads everything but the keys, for tools that do not start the replica. This also works on the
   * folder of a retired replica. {@link #credentials} of the result is null.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ReplicaDirectory openWithoutKeys(Path path) throws IOException {
    return openWithoutKeys(path, UnaryOperator.identity());
  }

  private static ReplicaDirectory openWithoutKeys(
      Path path, UnaryOperator<ClusterConfig> completion) throws IOException {
    Path file = path.resolve(FILE);
    String remedy =
        Files.exists(path.resolve(ClusterDirectory.CLUSTER_FILE))
            ? "name one of its replicas, as in " + path.resolve("replica-N")
            : "'lockstep init' creates one";
    Folders.require(file, path + " is not a replica folder: it has no " + FILE + "; " + remedy);
    ReplicaFile read = ReplicaFile.read(file);
    ClusterConfig cluster = completion.apply(ClusterFile.read(read.cluster()));
    ReplicaSettings settings = read.settings();
    try {
      settings.checkAgainst(cluster);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(file + ": " + e.getMessage(), e);
    }
    RevokedClients revoked = RevokedClients.of(read.cluster().resolveSibling(RevokedClients.FILE));
    KnownViews views = KnownViews.in(read.cluster().resolveSibling(KnownViews.FILE), cluster);
    return new ReplicaDirectory(
        path, read.cluster(), cluster, settings.withRevoked(revoked), null, views);
  }

  /**
   * Marks the folder as retired and erases the replica's signing key, because the keys of a quorum
   * of an old view can mislead clients that missed the changes since. The data stays. To be called
   * when {@code ServiceReplica.whenRetired()} completes; calling it again does no harm.
   *
   * @throws IOException if the key could not be erased
   */
  public void retire() throws IOException {
    try {
      if (!isRetired()) {
        DurableFile.write(path.resolve(RETIRED), retirementNotice() + "\n");
      }
    } finally { // a full disk must not keep the key alive
      ReplicaCredentials.eraseSigningKey(path, cluster.member(settings.id()).signingKey());
    }
  }

  /** Replaces {@value #FILE} in a replica's folder, which is beside {@code cluster.yaml}. */
  public static void writeSettings(Path folder, ReplicaSettings settings) throws IOException {
    DurableFile.write(
        folder.resolve(FILE), new ReplicaFile(Path.of("..", "cluster.yaml"), settings).write());
  }

  /** Whether {@link #retire} was called on this folder. */
  public boolean isRetired() {
    return Files.exists(path.resolve(RETIRED));
  }

  /** The sentence that tells an operator why a retired replica does not start. */
  public String retirementNotice() {
    return "replica "
        + settings.id()
        + " was removed from the group and cannot run again; disable its service, and use"
        + " 'lockstep view add DIR' for a new replica";
  }

  private void requireSame(Object published, Object own, String key, String keyFile)
      throws ConfigException {
    if (!published.equals(own)) {
      throw new ConfigException(
          path.resolve(keyFile)
              + " is not the key of replica "
              + settings.id()
              + " in "
              + clusterFile
              + " ("
              + key
              + "); both must come from one 'lockstep init'");
    }
  }

  /** Everything that is in force, defaults included, as YAML. No secrets. */
  public String effective() {
    return "# Configuration "
        + cluster.configurationDigest()
        + ", the same at all replicas and clients.\n"
        + ClusterFile.write(cluster)
        + "\n"
        + new ReplicaFile(clusterFile, settings).effective();
  }
}
