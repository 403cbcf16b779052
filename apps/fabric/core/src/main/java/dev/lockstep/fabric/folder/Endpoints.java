package dev.lockstep.fabric.folder;

import dev.lockstep.crypto.Pem;
import dev.lockstep.fabric.admin.CertificateExpiry;
import dev.lockstep.fabric.admin.Operations;
import dev.lockstep.fabric.admin.ParticipationApi;
import dev.lockstep.http.Access;
import dev.lockstep.http.Bounds;
import dev.lockstep.http.Route;
import dev.lockstep.http.UnixUsers;
import dev.lockstep.http.WebServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The HTTP endpoints of one process, and its daily warning about certificates that expire. */
@NullMarked
public final class Endpoints implements AutoCloseable {
  /** A body is at most a genesis block. */
  public static final Bounds BOUNDS = new Bounds(8 << 20, 32 << 20, 32, 32, 0);

  private final Path folder;
  private final List<WebServer> open = new ArrayList<>();
  private final Timer timer = new Timer("fabric-certificates", true);

  /**
   * @param folder what paths in the settings are relative to
   */
  Endpoints(Path folder) {
    this.folder = folder;
  }

  void startOperations(@Nullable EndpointFile file, Operations operations) throws IOException {
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            operations.warnOfExpiry();
          }
        },
        0,
        TimeUnit.DAYS.toMillis(1));
    if (file != null && file.listen != null) {
      start(
          "operations",
          Access.withoutToken(address(file.listen), tls(file)),
          operations.api().routes());
    }
  }

  /** Whoever reaches this endpoint approves for the node, so it is never open to strangers. */
  void startAdmin(@Nullable EndpointFile file, ParticipationApi api) throws IOException {
    if (file == null || file.listen == null) {
      return;
    }
    InetSocketAddress address = address(file.listen);
    if (file.clientRoots().isEmpty() && !address.getAddress().isLoopbackAddress()) {
      throw new IOException(
          "the admin endpoint at "
              + file.listen
              + " needs TLS with client certificates, or else a loopback address");
    }
    Access access = Access.withoutToken(address, tls(file));
    start(
        "admin",
        file.clientRoots().isEmpty() ? access.onlyFor(UnixUsers.owning(folder)) : access,
        api.routes());
  }

  private void start(String name, Access access, List<Route> routes) throws IOException {
    try {
      open.add(WebServer.start(access, BOUNDS, routes, (route, status, nanos) -> {}));
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException("the " + name + " endpoint: " + e.getMessage(), e);
    }
  }

  private static InetSocketAddress address(String listen) throws IOException {
    InetSocketAddress named = FabricFile.address(listen);
    InetSocketAddress address =
        named.getHostString().isEmpty()
            ? new InetSocketAddress(named.getPort())
            : new InetSocketAddress(named.getHostString(), named.getPort());
    if (address.isUnresolved()) {
      throw new IOException("the host of the address " + listen + " is unknown");
    }
    return address;
  }

  private Access.@Nullable Tls tls(EndpointFile file) {
    if (file.tlsCertificate == null || file.tlsKey == null) {
      return null;
    }
    return new Access.Tls(
        folder.resolve(file.tlsCertificate),
        folder.resolve(file.tlsKey),
        file.clientRoots().stream().map(folder::resolve).toList());
  }

  /** The expiry of the first certificate in a file; nothing if no file is named. */
  static List<CertificateExpiry> expiry(String role, Path folder, @Nullable String file)
      throws IOException {
    if (file == null) {
      return List.of();
    }
    try {
      String pem = Files.readString(folder.resolve(file), StandardCharsets.ISO_8859_1);
      return Pem.certificates(pem).stream()
          .limit(1)
          .map(each -> CertificateExpiry.of(role, each))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new IOException(folder.resolve(file) + " is not a PEM certificate", e);
    }
  }

  @Override
  public void close() {
    timer.cancel();
    open.forEach(WebServer::close);
  }
}
