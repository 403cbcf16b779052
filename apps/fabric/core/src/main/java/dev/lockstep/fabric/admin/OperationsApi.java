package dev.lockstep.fabric.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Fabric's operations service: {@code /healthz}, {@code /version} and {@code /metrics}.
 *
 * @param failures the reason for each component that has failed
 * @param metrics in the text format of Prometheus
 */
@NullMarked
public record OperationsApi(Supplier<Map<String, String>> failures, Supplier<String> metrics) {

  /** The version of this program, from its jar. */
  static String version() {
    String version = OperationsApi.class.getPackage().getImplementationVersion();
    return "lockstep-" + (version == null ? "development" : version);
  }

  /** Its routes, which need no token. */
  public List<Route> routes() {
    return List.of(
        Route.get("/healthz", "health", "Name the components that have failed.")
            .open()
            .blocking(call -> health()),
        Route.get("/version", "version", "Name the release.")
            .open()
            .blocking(call ->
                Responses.json(
                    HttpResponseStatus.OK, Responses.object().put("Version", version()))),
        Route.get("/metrics", "metrics", "Give the metrics to Prometheus.")
            .open()
            .blocking(call ->
                Response.of(
                    "text/plain; version=0.0.4; charset=utf-8",
                    metrics.get().getBytes(StandardCharsets.UTF_8))));
  }

  private Response health() {
    Map<String, String> failed = failures.get();
    HttpResponseStatus status =
        failed.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    ObjectNode body =
        Responses.object()
            .put("status", status.reasonPhrase())
            .put("time", Instant.now().toString());
    if (!failed.isEmpty()) {
      ArrayNode checks = body.putArray("failed_checks");
      failed.forEach((component, reason) ->
          checks.addObject().put("component", component).put("reason", reason));
    }
    return Responses.json(status, body);
  }
}
