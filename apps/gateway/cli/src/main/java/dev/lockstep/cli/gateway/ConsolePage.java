package dev.lockstep.cli.gateway;

import dev.lockstep.apps.gateway.console.ConsoleServer;
import dev.lockstep.apps.gateway.console.Monitor;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.health.GroupFolder;
import dev.lockstep.cli.health.RemoteReplicas;
import dev.lockstep.cli.web.GroupPage;
import dev.lockstep.cli.web.LocalSecret;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.http.Access;
import dev.lockstep.http.Route;
import java.awt.AWTError;
import java.awt.Desktop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A running console: its monitor, its server, and the client that its panels use. */
@NullMarked
final class ConsolePage implements GroupPage {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  private final @Nullable RemoteReplicas remote;
  private final Monitor monitor;
  private final @Nullable ServiceProxy proxy;
  private final ConsoleServer server;

  ConsolePage(
      Path folder, int port, Map<Integer, InetSocketAddress> admins, Map<Integer, String> sites)
      throws IOException {
    ClusterDirectory directory = ClusterDirectory.open(folder);
    Map<String, String> parameters = directory.cluster().parameters();
    boolean hasPanel =
        parameters.containsKey(GroupExtension.LEDGER) && Files.isReadable(directory.firstClient());
    ClientDirectory client = hasPanel ? ClientFolders.open(folder) : null;
    String service = client == null ? "" : GatewayRoutes.service(client, null);
    remote = connect(new GroupFolder(folder));
    try {
      monitor = new Monitor(folder, remote == null ? null : remote.surveyor(), admins, sites);
    } catch (IOException e) {
      disconnect();
      throw e;
    }
    proxy = client == null ? null : ClientFolders.connect(client, CALL_TIMEOUT);
    try {
      List<Route> routes =
          proxy == null
              ? List.of()
              : GatewayRoutes.ofApplications(
                  new ServedGroup(proxy, Optional.of(proxy), parameters, service));
      server = new ConsoleServer(Access.loopback(port, LocalSecret.random()), monitor, routes);
    } catch (IOException e) {
      stopWatching();
      throw e;
    }
  }

  /** Null if the folder has no client. */
  private static @Nullable RemoteReplicas connect(GroupFolder folder) throws IOException {
    try {
      return folder.hasClient() ? folder.connect() : null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the console was interrupted", e);
    }
  }

  @Override
  public URI address() {
    return server.address();
  }

  @Override
  public boolean open() {
    try {
      Desktop.getDesktop().browse(address());
      return true;
    } catch (IOException | UnsupportedOperationException | AWTError | LinkageError noDesktop) {
      return false;
    }
  }

  @Override
  public void awaitViewer(Duration patience) throws InterruptedException {
    server.awaitViewer(patience);
  }

  @Override
  public void note(String text) {
    monitor.note(text);
  }

  @Override
  public void close() {
    server.close();
    stopWatching();
  }

  private void stopWatching() {
    monitor.close();
    if (proxy != null) {
      proxy.close();
    }
    disconnect();
  }

  private void disconnect() {
    if (remote != null) {
      remote.close();
    }
  }
}
