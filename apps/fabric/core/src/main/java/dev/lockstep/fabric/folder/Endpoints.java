package dev.lockstep.fabric.folder;

import dev.lockstep.crypto.Pem;
import dev.lockstep.fabric.admin.CertificateExpiry;
import dev.lockstep.fabric.admin.HttpEndpoint;
import dev.lockstep.fabric.admin.Operations;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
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
  private final Path folder;
  private final List<HttpEndpoint> open = new ArrayList<>();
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
      open.add(new HttpEndpoint("operations", address(file.listen), tls(file), operations.api()));
    }
  }

  /** Whoever reaches this endpoint approves for the node, so it is never open to a network. */
  void startAdmin(@Nullable EndpointFile file, HttpEndpoint.Handler api) throws IOException {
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
    open.add(new HttpEndpoint("admin", address, tls(file), api));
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

  private @Nullable SslContext tls(EndpointFile file) throws IOException {
    if (file.tlsCertificate == null || file.tlsKey == null) {
      return null;
    }
    return HttpEndpoint.tls(
        Files.readAllBytes(folder.resolve(file.tlsCertificate)),
        Files.readAllBytes(folder.resolve(file.tlsKey)),
        FabricFolder.roots(folder, file.clientRoots()));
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
    open.forEach(HttpEndpoint::close);
  }
}
