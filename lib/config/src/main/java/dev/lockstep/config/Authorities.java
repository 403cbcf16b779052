package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientRequest;
import dev.lockstep.crypto.Pem;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The client authorities whose keys are in a cluster's folder. */
@NullMarked
public final class Authorities {
  private static final String CERTIFICATE = "certificate.pem";
  private static final String REQUESTS = "requests";

  /**
   * An authority that can certify clients of the group.
   *
   * @param organisation null in a group that has none for it
   */
  public record Found(
      Path folder, X509Certificate certificate, @Nullable Organisation organisation) {
    /** Reads its key, which may have a passphrase. */
    public ClientAuthority load() throws IOException {
      Instant end = certificate.getNotAfter().toInstant();
      if (end.isBefore(Instant.now())) {
        throw new ConfigException(
            folder
                + " expired at "
                + end
                + "; make a new authority with 'lockstep client-authority'");
      }
      return ClientAuthority.load(folder);
    }

    /** Keeps a client's request for its revocation. An earlier one for the same key stays. */
    void keep(ClientId client, ClientRequest request) throws IOException {
      Files.createDirectories(folder.resolve(REQUESTS));
      if (!Files.exists(requestFile(folder, client))) {
        request.write(requestFile(folder, client));
      }
    }

    /** Whether a client of it can hold the role. */
    public boolean mayGive(String role) {
      return organisation == null || organisation.mayGive(role);
    }
  }

  private Authorities() {}

  /** {@code authority/}, then those that it has replaced, then those of owners. */
  public static List<Path> folders(Path clusterFolder) throws IOException {
    List<Path> all = new ArrayList<>();
    try (Stream<Path> entries = Files.list(clusterFolder)) {
      for (Path each : entries.sorted().toList()) {
        String name = String.valueOf(each.getFileName());
        if (name.matches(Owner.AUTHORITY + "(-\\d+)?")) {
          all.add(all.isEmpty() || !all.get(0).endsWith(Owner.AUTHORITY) ? 0 : 1, each);
        } else if (name.matches("manager-\\d+")) {
          all.add(each.resolve(Owner.AUTHORITY));
        }
      }
    }
    all.removeIf(each -> !Files.exists(each.resolve(CERTIFICATE)));
    return all;
  }

  /** The certificate in one of the {@link #folders}. */
  public static X509Certificate certificate(Path folder) throws IOException {
    return Pem.readCertificate(folder.resolve(CERTIFICATE));
  }

  /**
   * The first one that is in force in an organisation, or else {@code authority/}.
   *
   * @param organisation null for any
   * @throws IOException with one sentence if there is none
   */
  public static Found find(ClusterDirectory directory, @Nullable String organisation)
      throws IOException {
    for (Path folder : folders(directory.path())) {
      X509Certificate certificate = certificate(folder);
      Optional<Organisation> owner =
          Organisations.of(directory.view(), certificate)
              .filter(each -> organisation == null || each.name().equals(organisation));
      if (owner.isPresent()) {
        return new Found(folder, certificate, owner.get());
      }
    }
    Path own = directory.path().resolve(Owner.AUTHORITY);
    if (organisation != null) {
      throw new ConfigException(
          directory.path() + " holds no client authority of an organisation with that name");
    } else if (!Files.exists(own) && !folders(directory.path()).isEmpty()) {
      throw new ConfigException(
          "no client authority in "
              + directory.path()
              + " belongs to an organisation of view "
              + directory.view().id()
              + "; if yours has joined since, copy the file 'views' here");
    }
    X509Certificate certificate = certificate(own);
    if (!directory.cluster().clientAuthorities().contains(certificate)) {
      throw new ConfigException(own + " is not a client authority of " + directory.clusterFile());
    }
    return new Found(own, certificate, null);
  }

  /** The request with which one of them has enrolled this client. */
  static Optional<ClientRequest> requestOf(ClusterDirectory directory, ClientId client)
      throws IOException {
    for (Path folder : folders(directory.path())) {
      if (Files.exists(requestFile(folder, client))) {
        return Optional.of(ClientRequest.read(requestFile(folder, client)));
      }
    }
    return Optional.empty();
  }

  private static Path requestFile(Path folder, ClientId client) {
    return folder.resolve(REQUESTS).resolve(client + ".pem");
  }
}
