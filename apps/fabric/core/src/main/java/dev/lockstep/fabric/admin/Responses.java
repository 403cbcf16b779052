package dev.lockstep.fabric.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** HTTP responses in the forms that Fabric uses. */
@NullMarked
final class Responses {
  private Responses() {}

  static String path(FullHttpRequest request) {
    return new QueryStringDecoder(request.uri()).rawPath();
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static FullHttpResponse text(HttpResponseStatus status, String type, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(bytes));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
        .setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
    return response;
  }

  static FullHttpResponse json(HttpResponseStatus status, JsonNode body) {
    return text(status, "application/json", body + "\n");
  }

  static FullHttpResponse error(HttpResponseStatus status, String message) {
    return json(status, object().put("error", message));
  }

  static FullHttpResponse notAllowed(String message, String allowed) {
    FullHttpResponse response = error(HttpResponseStatus.METHOD_NOT_ALLOWED, message);
    response.headers().set(HttpHeaderNames.ALLOW, allowed);
    return response;
  }
}
