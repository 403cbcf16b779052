package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.capacity.CapacityMetrics;
import dev.lockstep.http.Access;
import dev.lockstep.http.Bounds;
import dev.lockstep.http.OpenApi;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.http.User;
import dev.lockstep.http.WebServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Serves a group over HTTP, as one of its clients. */
@NullMarked
public final class Gateway implements AutoCloseable {
  /** Room for JSON, which is longer than the command that it stands for. */
  private static final int LEAST_BODY_BYTES = 1 << 20;

  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final WebServer server;

  /**
   * Starts to listen, as several clients with a token each.
   *
   * @param commandBytes the longest command that the group accepts
   * @param users checks all other tokens, whose users act as the first client
   */
  public Gateway(
      Access access,
      String version,
      int commandBytes,
      Map<String, List<Route>> routesByToken,
      User.@Nullable Tokens users,
      OpenTelemetry telemetry)
      throws IOException {
    Route metrics =
        Route.get("/metrics", "getMetrics", "The gateway's metrics, for Prometheus.")
            .returnsText("text/plain")
            .probe()
            .blocking(request ->
                Response.of(
                    "text/plain; version=0.0.4; charset=utf-8", meters.scrape().getBytes(UTF_8)));
    Map<String, List<Route>> all = new LinkedHashMap<>(routesByToken);
    all.replaceAll((token, routes) ->
        OpenApi.described(
            "Lockstep gateway",
            version,
            Stream.concat(routes.stream(), Stream.of(metrics)).toList()));
    server =
        WebServer.start(
            access,
            Bounds.forBodiesOf(Math.max(commandBytes, LEAST_BODY_BYTES)),
            all,
            users,
            new Observer(meters, telemetry));
    CapacityMetrics.publish(server.capacities(), meters);
  }

  public URI address() {
    return server.address();
  }

  @Override
  public void close() {
    server.close();
    meters.close();
  }
}
