package dev.lockstep.apps.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.ServiceDescription;
import dev.lockstep.typed.TypedCalls;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * A route for each method of a typed service. The group describes them, so they follow its
 * upgrades.
 */
@NullMarked
public final class TypedRoutes implements Route.Family {
  private static final String PATH = "/v1/service/";
  private static final long DESCRIPTION_SECONDS = 5;

  private final ServiceProxy proxy;
  private final Shared<Optional<ServiceDescription>> description;
  private volatile Map<String, Route> known = Map.of();

  private TypedRoutes(ServiceProxy proxy) {
    this.proxy = proxy;
    description = new Shared<>(() -> Descriptions.ask(proxy).thenApply(this::learn));
  }

  /** The route that stands for them. */
  public static Route of(ServiceProxy proxy) {
    return Route.post(PATH + "{method}", "callMethod", "Call a method of a typed service.")
        .path("method", "Its name.")
        .accepts(byte[].class)
        .family(new TypedRoutes(proxy));
  }

  private Optional<ServiceDescription> learn(Optional<ServiceDescription> found) {
    Map<String, Route> routes = new TreeMap<>();
    found.ifPresent(
        service -> service.operations().forEach(each -> routes.put(each.name(), route(each))));
    known = routes;
    return found;
  }

  /** While the group is down, those that it named last. */
  @Override
  public CompletableFuture<List<Route>> all() {
    return description
        .get()
        .copy()
        .orTimeout(DESCRIPTION_SECONDS, TimeUnit.SECONDS)
        .handle((found, failure) -> List.copyOf(known.values()));
  }

  @Override
  public CompletableFuture<Route> select(Request request) {
    String name = request.path("method");
    Route route = known.get(name);
    return route != null
        ? completedFuture(route)
        : description
            .get()
            .thenApply(
                found ->
                    found
                        .flatMap(service -> service.find(name))
                        .map(this::route)
                        .orElseThrow(
                            () ->
                                Problem.notExecuted(
                                    404,
                                    RefusedException.UNKNOWN_METHOD,
                                    Descriptions.lacks(found, name))));
  }

  private Route route(ServiceDescription.Operation method) {
    String name = method.name();
    Route.Builder route =
        Route.post(
            PATH + name,
            "service_" + name,
            method.isRead() ? "A read of the service." : "A command of the service.");
    method.argument().ifPresent(route::acceptsJson);
    method.result().ifPresent(route::returnsJson);
    return (method.isRead() ? route.readOnly() : route)
        .keyedBy(request -> TypedCalls.normalForm(TypedCalls.command(name, request.body())))
        .async(
            request -> {
              byte[] command = TypedCalls.command(name, request.body());
              return TypedCalls.result(
                      method.isRead()
                          ? proxy.invokeUnorderedAsync(command)
                          : request.calls(proxy).invokeOrderedAsync(command))
                  .thenApply(TypedRoutes::response);
            });
  }

  private static Response response(byte[] json) {
    return json.length == 0
        ? Response.empty()
        : Response.of(
            "application/json",
            ByteBuffer.allocate(json.length + 1).put(json).put((byte) '\n').array());
  }
}
