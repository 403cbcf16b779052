package dev.lockstep.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import org.jspecify.annotations.NullMarked;

/** Reads and writes records as JSON. Its errors name fields, and never Java classes. */
@NullMarked
final class JsonBodies {
  private static final int MAX_TOKENS = 100_000;
  private static final ObjectMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(32)
                          .maxTokenCount(MAX_TOKENS)
                          .build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .build();

  private JsonBodies() {}

  static String write(Object value) {
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(value.getClass() + " cannot be written as JSON", e);
    }
  }

  static <T> T read(byte[] body, Class<T> type) {
    JsonNode tree;
    try {
      tree = JSON.readTree(body);
    } catch (IOException e) {
      JsonLocation at = e instanceof JsonProcessingException json ? json.getLocation() : null;
      throw malformed(
          at == null
              ? "The body is not JSON, or is too deep or has too many values."
              : "The body is not valid JSON at line %d, column %d."
                  .formatted(at.getLineNr(), at.getColumnNr()));
    }
    requireFields(tree, type, "The body");
    try {
      return JSON.treeToValue(tree, type);
    } catch (UnrecognizedPropertyException e) {
      throw malformed("There is no field '" + e.getPropertyName() + "'.");
    } catch (JsonProcessingException e) {
      String field =
          e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()
              ? mapping.getPath().get(0).getFieldName()
              : "";
      throw malformed("The field '" + field + "' has a value of the wrong type.");
    }
  }

  private static void requireFields(JsonNode node, Type type, String what) {
    if (node.isNull()) {
      throw malformed(what + " must not be null.");
    } else if (type instanceof ParameterizedType list) {
      node.forEach(
          item -> requireFields(item, list.getActualTypeArguments()[0], "An element of a list"));
    } else if (type instanceof Class<?> known && known.isRecord()) {
      if (!node.isObject()) {
        throw malformed(what + " must be a JSON object.");
      }
      for (RecordComponent component : known.getRecordComponents()) {
        String field = "The field '" + component.getName() + "'";
        if (node.hasNonNull(component.getName())) {
          requireFields(node.get(component.getName()), component.getGenericType(), field);
        } else if (isRequired(component)) {
          throw malformed(field + " is missing.");
        }
      }
    }
  }

  static boolean isRequired(RecordComponent component) {
    Field field = component.getAnnotation(Field.class);
    return field == null || !field.optional();
  }

  private static Problem malformed(String detail) {
    return Problem.notExecuted(400, "malformed-json", detail);
  }
}
