package dev.lockstep.fabric.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** HTTP responses in the forms that Fabric uses. */
@NullMarked
final class Responses {
  private Responses() {}

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static Response json(HttpResponseStatus status, JsonNode body) {
    return Response.of("application/json", (body + "\n").getBytes(StandardCharsets.UTF_8))
        .withStatus(status.code());
  }

  static Response error(HttpResponseStatus status, String message) {
    return json(status, object().put("error", message));
  }
}
