package dev.lockstep.fabric.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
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
public record OperationsApi(Supplier<Map<String, String>> failures, Supplier<String> metrics)
    implements HttpEndpoint.Handler {

  /** The version of this program, from its jar. */
  static String version() {
    String version = OperationsApi.class.getPackage().getImplementationVersion();
    return "lockstep-" + (version == null ? "development" : version);
  }

  @Override
  public int maxBodyBytes() {
    return 1024;
  }

  @Override
  public FullHttpResponse answer(FullHttpRequest request) {
    if (!request.method().equals(HttpMethod.GET)) {
      return Responses.notAllowed("invalid request method: " + request.method(), "GET");
    }
    return switch (Responses.path(request)) {
      case "/healthz" -> health();
      case "/version" ->
          Responses.json(HttpResponseStatus.OK, Responses.object().put("Version", version()));
      case "/metrics" ->
          Responses.text(
              HttpResponseStatus.OK, "text/plain; version=0.0.4; charset=utf-8", metrics.get());
      default ->
          Responses.error(HttpResponseStatus.NOT_FOUND, "try /healthz, /version or /metrics");
    };
  }

  private FullHttpResponse health() {
    Map<String, String> failed = failures.get();
    HttpResponseStatus status =
        failed.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    ObjectNode body =
        Responses.object()
            .put("status", status.reasonPhrase())
            .put("time", Instant.now().toString());
    if (!failed.isEmpty()) {
      ArrayNode checks = body.putArray("failed_checks");
      failed.forEach(
          (component, reason) ->
              checks.addObject().put("component", component).put("reason", reason));
    }
    return Responses.json(status, body);
  }
}
