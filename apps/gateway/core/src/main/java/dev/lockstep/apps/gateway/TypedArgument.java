package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.ServiceDescription;
import dev.lockstep.typed.TypedCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the body of a request into the command of one method. Generated clients can only send
 * objects reliably, so any other argument may come as the field {@code value} of one. Whatever is
 * not changed here reaches the replicas as it came, and they judge it.
 */
@NullMarked
final class TypedArgument {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FIELD = "value";

  private final String method;
  private final IntSupplier commandBytes;

  /** A missing node if the method takes no argument. */
  private final JsonNode schema;

  private final boolean isBare;
  private final boolean hasDecimals;

  TypedArgument(ServiceDescription.Operation operation, IntSupplier commandBytes) {
    this.commandBytes = commandBytes;
    method = operation.name();
    try {
      schema = JSON.readTree(operation.argument().orElse(""));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the schema of '" + method + "' is not JSON", e);
    }
    isBare = !schema.path("type").asText("object").equals("object");
    hasDecimals = PlainDecimals.occurIn(schema);
  }

  /** The schema of the body, for the description. */
  Optional<String> schema() {
    if (!isBare) {
      return schema.isMissingNode() ? Optional.empty() : Optional.of(schema.toString());
    }
    ObjectNode holder =
        JSON.createObjectNode()
            .put("type", "object")
            .put("title", TypedRoutes.title(method, "Argument"));
    holder.putObject("properties").set(FIELD, schema);
    if (!isOptional()) {
      holder.putArray("required").add(FIELD);
    }
    return Optional.of(holder.toString());
  }

  private boolean isOptional() {
    return schema.path("nullable").asBoolean();
  }

  /** Throws {@link RefusedException} for what the replicas could not explain. */
  byte[] command(byte[] body) {
    return TypedCalls.command(method, isBare || hasDecimals ? adapted(body) : body);
  }

  private byte[] adapted(byte[] body) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
      text = text.startsWith("\ufeff") ? text.substring(1) : text;
      text = isBare ? unwrapped(text) : text;
      text = hasDecimals ? PlainDecimals.in(text, schema, commandBytes.getAsInt()) : text;
      return text.getBytes(UTF_8);
    } catch (IOException malformed) {
      return body;
    }
  }

  private String unwrapped(String text) throws IOException {
    try (JsonParser in = PlainDecimals.PARSERS.createParser(text.toCharArray())) {
      if (in.nextToken() != JsonToken.START_OBJECT) {
        return text;
      }
      String value = isOptional() ? "null" : "";
      if (FIELD.equals(in.nextFieldName())) {
        in.nextToken();
        int start = PlainDecimals.startOfToken(in);
        in.skipChildren().nextToken();
        value = text.substring(start, PlainDecimals.startOfToken(in));
      }
      if (value.isEmpty() || !in.hasToken(JsonToken.END_OBJECT)) {
        throw new RefusedException(
            RefusedException.INVALID_ARGUMENT,
            "the argument must be an object with the one field '" + FIELD + "'");
      }
      return in.nextToken() == null ? value : text;
    }
  }
}
