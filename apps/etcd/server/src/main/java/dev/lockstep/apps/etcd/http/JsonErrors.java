package dev.lockstep.apps.etcd.http;

import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Ends a response with an error, in the form of etcd 3.4 and 3.5. Later versions have a subset. */
@NullMarked
final class JsonErrors {
  private JsonErrors() {}

  static Future<Void> end(HttpServerResponse response, Status status, boolean isStream) {
    int http = httpStatus(status.getCode());
    int code = status.getCode().value();
    String text = Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    if (!response.headWritten()) {
      response.setStatusCode(http);
      if (text.equals(EtcdError.TOO_MANY_REQUESTS.text())) {
        response.putHeader("Retry-After", "1");
      }
    }
    if (!isStream) {
      return response.end(
          new JsonObject().put("error", text).put("message", text).put("code", code).encode());
    }
    JsonObject error =
        new JsonObject()
            .put("grpc_code", code)
            .put("http_code", http)
            .put("message", text)
            .put("http_status", HttpResponseStatus.valueOf(http).reasonPhrase());
    return response.end(new JsonObject().put("error", error).encode() + "\n");
  }

  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case CANCELLED -> 408;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
      default -> 500;
    };
  }
}
