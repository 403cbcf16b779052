package dev.lockstep.apps.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Route;
import dev.lockstep.typed.ServiceDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Routes that follow from a typed service's description, and differ in one name of their path. */
@NullMarked
final class DescribedRoutes implements Route.Family {
  private static final long DESCRIPTION_SECONDS = 5;

  private record Known(Optional<ServiceDescription> from, Map<String, Route> routes) {}

  private final ServiceProxy proxy;
  private final Shared<Optional<ServiceDescription>> description;
  private final String variable;
  private final Function<ServiceDescription, Map<String, Route>> routes;
  private final BiFunction<Optional<ServiceDescription>, String, Problem> lacking;
  private volatile Known known = new Known(Optional.empty(), Map.of());

  DescribedRoutes(
      ServiceProxy proxy,
      Shared<Optional<ServiceDescription>> description,
      String variable,
      Function<ServiceDescription, Map<String, Route>> routes,
      BiFunction<Optional<ServiceDescription>, String, Problem> lacking) {
    this.proxy = proxy;
    this.description = description;
    this.variable = variable;
    this.routes = routes;
    this.lacking = lacking;
  }

  private CompletableFuture<Known> ask() {
    return description
        .get()
        .thenApply(found -> {
          Known now = known;
          if (!found.equals(now.from)) {
            now = new Known(found, new TreeMap<>(found.map(routes).orElse(Map.of())));
            known = now;
          }
          return now;
        });
  }

  /** While the group is down, those that it named last. */
  @Override
  public CompletableFuture<List<Route>> all() {
    return ask()
        .copy()
        .orTimeout(DESCRIPTION_SECONDS, TimeUnit.SECONDS)
        .handle((found, failure) -> List.copyOf(known.routes.values()));
  }

  /** A later version of the service may have further fields, so it needs its own routes. */
  @Override
  public CompletableFuture<Route> select(Request request) {
    String name = request.path(variable);
    Known last = known;
    Route route = last.routes.get(name);
    return route != null && last.from.orElseThrow().version() >= proxy.view().serviceVersion()
        ? completedFuture(route)
        : ask()
            .thenApply(now ->
                Optional.ofNullable(now.routes.get(name))
                    .orElseThrow(() -> lacking.apply(now.from, name)));
  }
}
