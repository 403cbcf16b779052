package dev.lockstep.cli.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.gateway.GroupRoutes;
import dev.lockstep.apps.gateway.ServiceRoutes;
import dev.lockstep.apps.gateway.TypedRoutes;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.RoutingClient;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.http.Route;
import dev.lockstep.services.Services;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * All routes of the group that a folder stands for.
 *
 * @param folder the client's, which holds the token
 */
@NullMarked
record GatewayRoutes(Path folder, int commandBytes, boolean isServiceKnown, List<Route> routes) {
  static GatewayRoutes of(
      Path directory, Invoker invoker, @Nullable String named, List<Application> applications)
      throws IOException {
    if (invoker instanceof RoutingClient store) {
      List<Route> routes = new ArrayList<>(ServiceRoutes.calls(store, true));
      routes.addAll(
          of(
              applications,
              new ServedGroup(store, Optional.empty(), Map.of(), KeyValueService.class.getName())));
      // Counting all keys asks every group that owns some.
      routes.add(
          GroupRoutes.health(() ->
              new KeyValueStore(store)
                  .countAsync(Optional.empty(), Optional.empty())
                  .thenApply(count -> true)));
      return new GatewayRoutes(directory, store.maxCommandBytes(), true, routes);
    }
    ServiceProxy proxy = (ServiceProxy) invoker;
    ClientDirectory client = ClientFolders.open(directory);
    GroupExtension extension = Applications.extension(client.cluster());
    String service = service(client, named);
    List<Route> routes =
        new ArrayList<>(ServiceRoutes.calls(proxy, !extension.equals(GroupExtension.NONE)));
    routes.add(ServiceRoutes.pushes(proxy));
    if (!service.startsWith("dev.lockstep.services.") && extension.service().isEmpty()) {
      routes.addAll(
          TypedRoutes.of(proxy, extension.receipts(proxy).map(receipts -> receipts::ofTypedCall)));
    }
    routes.addAll(
        of(
            applications,
            new ServedGroup(proxy, Optional.of(proxy), client.cluster().parameters(), service)));
    routes.addAll(GroupRoutes.of(client.cluster(), proxy));
    return new GatewayRoutes(client.path(), proxy.maxOperationBytes(), !service.isEmpty(), routes);
  }

  static List<Route> ofApplications(ServedGroup group) {
    return of(Applications.all(), group);
  }

  private static List<Route> of(List<Application> applications, ServedGroup group) {
    return applications.stream()
        .flatMap(application -> application.routes(group).stream())
        .toList();
  }

  /** The class of the group's service, or "" if it is neither named nor known here. */
  static String service(ClientDirectory client, @Nullable String named) throws IOException {
    GroupExtension extension = Applications.extension(client.cluster());
    String known =
        className(extension.service().isPresent() ? extension.service().get() : recorded(client));
    String service = named == null ? known : className(named);
    if (!known.isEmpty() && !known.equals(service)) {
      throw new IOException("the group runs " + Text.printable(known) + "; leave --service out");
    } else if (!service.isEmpty() && !service.equals(known) && !service.contains(".")) {
      throw new IOException(
          "--service is '"
              + Text.printable(service)
              + "' but must be "
              + String.join(", ", Services.names())
              + " or a class with its package");
    }
    return service;
  }

  private static String className(String service) {
    return Services.names().contains(service)
        ? Services.create(service).getClass().getName()
        : service;
  }

  /** Sending a probe instead would give an unknown service bytes that may mean something to it. */
  private static String recorded(ClientDirectory client) throws IOException {
    Path above = client.clusterFile().toAbsolutePath().getParent();
    for (Path folder : new ClusterDirectory(above, client.cluster(), client.views()).replicas()) {
      Optional<ServiceRecord> record =
          Files.isReadable(folder)
              ? new LocalReplica(ReplicaDirectory.openWithoutKeys(folder)).service()
              : Optional.empty();
      if (record.isPresent()) {
        return record.get().service();
      }
    }
    return "";
  }
}
