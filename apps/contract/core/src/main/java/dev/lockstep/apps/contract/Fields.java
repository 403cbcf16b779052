package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.contract.wasm.Trap;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;

/**
 * Reads and writes the JSON that contracts exchange with their host. A wrong form is a {@link Trap}
 * with a fixed text.
 */
@NullMarked
final class Fields {
  private static final ObjectReader JSON =
      new ObjectMapper(Answers.JSON.copy())
          .reader()
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private Fields() {}

  static JsonNode parse(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new Trap("it passed text that is not JSON");
    }
  }

  static boolean isAbsent(JsonNode node) {
    return node.isMissingNode() || node.isNull();
  }

  static void require(boolean condition, String field) {
    if (!condition) {
      throw new Trap("its '" + field + "' is not as CosmWasm defines it");
    }
  }

  /** Empty if it is absent. JSON can escape half of a surrogate pair, which UTF-8 cannot hold. */
  static String text(JsonNode object, String field) {
    JsonNode node = object.path(field);
    require(
        isAbsent(node) || (node.isTextual() && UTF_8.newEncoder().canEncode(node.textValue())),
        field);
    return node.isTextual() ? node.textValue() : "";
  }

  static byte[] binary(JsonNode object, String field) {
    try {
      return Base64.getDecoder().decode(text(object, field));
    } catch (IllegalArgumentException e) {
      throw new Trap("its '" + field + "' is not base64");
    }
  }

  static BigInteger u64(JsonNode object, String field) {
    JsonNode node = object.path(field);
    require(
        node.isIntegralNumber()
            && node.bigIntegerValue().signum() >= 0
            && node.bigIntegerValue().bitLength() <= Long.SIZE,
        field);
    return node.bigIntegerValue();
  }

  /** Has no elements if it is absent. */
  static JsonNode array(JsonNode object, String field) {
    require(isAbsent(object.path(field)) || object.path(field).isArray(), field);
    return object.path(field);
  }

  /** The one name in an object, which is how an enum's variant is written; or else empty. */
  static String variant(JsonNode node) {
    return node.isObject() && node.size() == 1 ? node.fieldNames().next() : "";
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  static byte[] bytes(JsonNode node) {
    return node.toString().getBytes(UTF_8);
  }
}
