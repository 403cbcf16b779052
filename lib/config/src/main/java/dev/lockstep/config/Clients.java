package dev.lockstep.config;

import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps the clients in a cluster's folder able to connect. */
@NullMarked
public final class Clients {
  private static final String FIRST = "client";

  /** Long enough to cause no warning of its end. The key is never stored. */
  private static final Duration TEMPORARY = Duration.ofDays(30);

  private Clients() {}

  /** The folder of a client; the name {@code client} means the one that {@code init} made. */
  public static Path folder(ClusterDirectory directory, String name) {
    Path named = directory.client(name);
    return name.equals(FIRST) && !Files.exists(named) ? directory.firstClient() : named;
  }

  /**
   * Replaces the certificate of a client with one from the current authority. The key stays, and
   * with it the identity; the private key need not be here.
   *
   * @param life null for that of the old certificate
   * @throws IOException with one sentence if the client's certificate or the authority is not here
   */
  public static ClientCertificate renew(
      ClusterDirectory directory, String name, @Nullable Duration life) throws IOException {
    if (directory.cluster().isOpen()) {
      throw new ConfigException(
          directory.clusterFile() + " is open to everybody, so certificates do not expire");
    }
    Path folder = folder(directory, name);
    if (!ClusterConfig.NAME.matcher(name).matches() || !Files.isDirectory(folder)) {
      throw new ConfigException("there is no folder " + folder + " with a certificate to renew");
    }
    ClientCertificate old = ClientCertificate.load(folder);
    if (isRevoked(directory, old)) {
      throw new ConfigException(
          "client "
              + name
              + " is revoked, and renewal would not change that; create a new client under"
              + " another name");
    }
    ClientCertificate renewed =
        directory
            .authority()
            .certify(
                directory.cluster().clusterDigest(),
                name,
                old.certificate().getPublicKey(),
                life == null ? old.life() : life);
    renewed.replace(folder);
    return renewed;
  }

  /**
   * A client through which the group can be managed. That is the first client. If it is missing,
   * expired or revoked, it is a temporary one, which is not written to any file.
   *
   * @throws IOException with one sentence if a temporary one is needed and cannot be certified
   */
  public static ClientDirectory forManagement(ClusterDirectory directory) throws IOException {
    String problem;
    try {
      ClientDirectory first = ClientDirectory.open(directory.firstClient());
      if (!isRevoked(directory, first.credentials().certified())
          && isAdmitted(directory, first.credentials())) {
        return first;
      }
      problem = first.path() + " is revoked";
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    ClusterConfig cluster = directory.cluster();
    ClientCredentials temporary;
    try {
      temporary =
          cluster.isOpen()
              ? ClientCredentials.selfSigned("manager")
              : directory.authority().issue(cluster.clusterDigest(), "manager", TEMPORARY);
    } catch (IOException e) {
      throw new ConfigException(
          Files.exists(directory.firstClient())
              ? problem
              : directory.path()
                  + " has no client and no authority's key; run the command in the administrator's folder, or copy a client's folder to "
                  + directory.firstClient(),
          e);
    }
    if (!isAdmitted(directory, temporary)) {
      throw new ConfigException(
          "the client authority is revoked or has expired; make a new one with 'lockstep client-authority'");
    }
    return new ClientDirectory(
        directory.path(),
        directory.clusterFile(),
        cluster,
        ClientSettings.defaults(),
        temporary,
        directory.views());
  }

  /**
   * The clients of which a cluster's folder shows that they cannot connect: by its {@code
   * revoked-clients}, or by an expired certificate.
   */
  public static Set<ClientId> shutOut(Path folder) throws IOException {
    Set<ClientId> found = new HashSet<>(RevokedClients.read(folder.resolve(RevokedClients.FILE)));
    try (DirectoryStream<Path> clients = Files.newDirectoryStream(folder, FIRST + "*")) {
      for (Path each : clients) {
        try {
          ClientCertificate client = ClientCertificate.load(each);
          if (client.certificate().getNotAfter().toInstant().isBefore(Instant.now())) {
            found.add(client.id());
          }
        } catch (IOException notAClientOrNotReadable) {
          // It shows nothing.
        }
      }
    }
    return found;
  }

  private static boolean isRevoked(ClusterDirectory directory, ClientCertificate client)
      throws IOException {
    return directory.view().revokedIdentities().contains(client.id().bytes())
        || RevokedClients.of(directory.path().resolve(RevokedClients.FILE)).contains(client.id());
  }

  private static boolean isAdmitted(ClusterDirectory directory, ClientCredentials client) {
    ClusterTrust trust = directory.cluster().trust();
    trust.revoke(directory.view().revokedIdentities());
    return trust.isClient(new X509Certificate[] {client.certificate()});
  }
}
