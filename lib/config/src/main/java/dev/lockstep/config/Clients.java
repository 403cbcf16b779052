package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ClientRequest;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
   * A certificate that is asked for.
   *
   * @param life null at a renewal, for that of the old certificate
   * @param roles null at a renewal, for those of the old certificate
   * @param organisation whose authority certifies it; null for the first one in the folder
   */
  public record Order(
      String name,
      @Nullable Duration life,
      @Nullable List<String> roles,
      @Nullable String organisation) {}

  /**
   * Makes a new client in its {@link #folder}.
   *
   * @param request a certificate signing request, or null to make the key here
   * @throws IOException with one sentence
   */
  public static ClientCertificate enrol(
      ClusterDirectory directory, Order order, @Nullable Path request) throws IOException {
    ClusterConfig cluster = directory.cluster();
    if (cluster.isOpen() && request != null) {
      throw new ConfigException(
          directory.clusterFile() + " is open to everybody; nobody needs a certificate");
    }
    Path folder = directory.newClient(order.name);
    Duration life = Objects.requireNonNullElse(order.life, ClientAuthority.LONG);
    List<String> roles = Objects.requireNonNullElse(order.roles, List.of());
    if (cluster.isOpen()) {
      ClientCredentials made = ClientCredentials.selfSigned(order.name);
      directory.writeClient(folder, made);
      return made.certified();
    }
    Authorities.Found found = authority(directory, order, roles);
    if (request == null) {
      ClientCredentials made = found.load().issue(cluster.clusterDigest(), order.name, life, roles);
      found.keep(made.id(), ClientRequest.of(made));
      directory.writeClient(folder, made);
      return made.certified();
    }
    ClientRequest asked = ClientRequest.read(request);
    ClientCertificate certified =
        found.load().certify(cluster.clusterDigest(), order.name, asked.key(), life, roles);
    found.keep(certified.id(), asked);
    certified.write(Folders.createPrivate(folder));
    ClusterDirectory.writeSettings(folder);
    return certified;
  }

  /**
   * The {@link ClientRequest#proof} for a client, from its authority's folder or from its own key.
   * Empty if neither is here.
   *
   * @param client its name or its identity
   */
  public static Bytes proofOfRequest(ClusterDirectory directory, String client) throws IOException {
    Optional<ClientRequest> kept = Authorities.requestOf(directory, directory.clientId(client));
    Path folder = folder(directory, client);
    if (kept.isPresent()) {
      return kept.get().proof();
    }
    return Files.exists(folder.resolve(ClientCredentials.KEY))
        ? ClientRequest.of(ClientCredentials.load(folder)).proof()
        : Bytes.EMPTY;
  }

  private static Authorities.Found authority(
      ClusterDirectory directory, Order order, List<String> roles) throws IOException {
    Authorities.Found found = Authorities.find(directory, order.organisation);
    try {
      Endorsement.check(order.name, roles);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    Organisation owner = found.organisation();
    for (String role : roles) {
      if (owner != null && !owner.mayGive(role)) {
        throw new ConfigException(
            "%s may not give the role %s (its roles: %s); the managers allow that with 'lockstep organisation DIR %s --roles %s'"
                .formatted(
                    owner.name(),
                    role,
                    owner.roles(),
                    owner.name(),
                    String.join(
                        ",",
                        owner
                            .withRoles(
                                Stream.concat(owner.roles().stream(), Stream.of(role))
                                    .limit(Names.MOST)
                                    .toList())
                            .roles())));
      }
    }
    return found;
  }

  /** A client with the role {@code owner}, and the highest built-in role that it may have. */
  static ClientCredentials ofOwner(ClusterDirectory directory, String name, Duration life)
      throws IOException {
    Authorities.Found found = Authorities.find(directory, null);
    List<String> roles =
        Stream.concat(
                Stream.of(Access.ADMIN, Access.WRITER, Access.READER)
                    .filter(found::mayGive)
                    .limit(1),
                Stream.of(Organisation.OWNER))
            .toList();
    return found.load().issue(directory.cluster().clusterDigest(), name, life, roles);
  }

  /** As the next method, with the roles of the old certificate. */
  public static ClientCertificate renew(
      ClusterDirectory directory, String name, @Nullable Duration life) throws IOException {
    return renew(directory, new Order(name, life, null, null));
  }

  /**
   * Replaces the certificate of a client with one from the current authority. The key stays, and
   * with it the identity; the private key need not be here.
   *
   * @throws IOException with one sentence if the client's certificate or the authority is not here,
   *     or if the order leaves out a role that the earlier certificate still gives
   */
  public static ClientCertificate renew(ClusterDirectory directory, Order order)
      throws IOException {
    String name = order.name;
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
    List<String> roles = Objects.requireNonNullElseGet(order.roles, old::roles);
    requireRolesKept(directory, name, old, roles);
    ClientCertificate renewed =
        authority(directory, order, roles)
            .load()
            .certify(
                directory.cluster().clusterDigest(),
                name,
                old.certificate().getPublicKey(),
                Objects.requireNonNullElseGet(order.life, old::life),
                roles);
    renewed.replace(folder);
    return renewed;
  }

  /** An earlier certificate stays valid. Even an expired one may have followed a longer one. */
  private static void requireRolesKept(
      ClusterDirectory directory, String name, ClientCertificate old, List<String> roles)
      throws ConfigException {
    Optional<Organisation> issuer = organisationOf(directory, old);
    boolean hasOrganisations = Organisations.areIn(directory.view());
    List<String> kept =
        old.roles().stream()
            .filter(role -> !hasOrganisations || issuer.filter(it -> it.mayGive(role)).isPresent())
            .toList();
    List<String> dropped = kept.stream().filter(role -> !roles.contains(role)).toList();
    if (!dropped.isEmpty()) {
      throw new ConfigException(
          "a copy of %1$s's earlier certificate would keep the role %2$s. To take that away, run 'lockstep client-revoke DIR %1$s' and make a new client; to add roles, give --role %3$s"
              .formatted(
                  name,
                  String.join(" and ", dropped),
                  Stream.concat(kept.stream(), roles.stream())
                      .distinct()
                      .collect(Collectors.joining(","))));
    }
  }

  /**
   * A client through which the group can be managed. That is the first client. If it is missing,
   * expired or revoked, it is a temporary one, which is not written to any file.
   *
   * @throws IOException with one sentence if a temporary one is needed and cannot be certified
   */
  public static ClientDirectory forManagement(ClusterDirectory directory) throws IOException {
    return firstOrTemporary(directory, false);
  }

  /** The same for a revocation or a proposal, which needs the role {@code owner}. */
  public static ClientDirectory asOwner(ClusterDirectory directory) throws IOException {
    return firstOrTemporary(directory, Organisations.areIn(directory.view()));
  }

  private static ClientDirectory firstOrTemporary(ClusterDirectory directory, boolean needsOwner)
      throws IOException {
    String problem;
    try {
      ClientDirectory first = ClientDirectory.open(directory.firstClient());
      if (isRevoked(directory, first.credentials().certified())
          || !isAdmitted(directory, first.credentials())) {
        problem = first.path() + " is revoked";
      } else if (needsOwner
          && !first.credentials().certified().roles().contains(Organisation.OWNER)) {
        problem = first.path() + " lacks the role owner, and the key of its authority is not here";
      } else {
        return first;
      }
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    ClusterConfig cluster = directory.cluster();
    ClientCredentials temporary;
    try {
      temporary =
          cluster.isOpen()
              ? ClientCredentials.selfSigned("manager")
              : ofOwner(directory, "manager", TEMPORARY);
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

  /** The organisation that has certified a client, if the folder's newest view has it. */
  public static Optional<Organisation> organisationOf(
      ClusterDirectory directory, ClientCertificate client) {
    ClusterTrust trust = directory.cluster().trust();
    trust.addAuthoritiesOf(directory.view());
    Endorsement claims = trust.claimsOrNull(client.certificate());
    return directory.view().access().stream()
        .flatMap(access -> access.organisations().stream())
        .filter(each ->
            claims != null
                && each.authorities().stream()
                    .map(Organisations::identity)
                    .anyMatch(claims.authority()::equals))
        .findFirst();
  }

  private static boolean isRevoked(ClusterDirectory directory, ClientCertificate client)
      throws IOException {
    ClusterTrust trust = directory.cluster().trust();
    trust.follow(directory.view());
    Endorsement claims = trust.claimsOrNull(client.certificate());
    // Renewal is the remedy for a revoked authority, so that alone does not count here.
    return trust.isListed(
        client.id(),
        claims,
        RevokedClients.read(directory.path().resolve(RevokedClients.FILE))::contains);
  }

  private static boolean isAdmitted(ClusterDirectory directory, ClientCredentials client) {
    ClusterTrust trust = directory.cluster().trust();
    trust.follow(directory.view());
    return trust.isClient(new X509Certificate[] {client.certificate()});
  }
}
