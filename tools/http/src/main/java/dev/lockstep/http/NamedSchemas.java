package dev.lockstep.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Moves each schema with a title into the components of a description. A generator then makes one
 * class for a type wherever it occurs, and can follow a discriminator.
 */
@NullMarked
final class NamedSchemas {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode components;

  NamedSchemas(ObjectNode components) {
    this.components = components;
  }

  /** What stands in the place of this schema. */
  JsonNode hoist(String schema) {
    try {
      return hoist(JSON.readTree(schema));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("a route's schema is not JSON: " + schema, e);
    }
  }

  private JsonNode hoist(JsonNode node) {
    if (!(node instanceof ObjectNode schema)) {
      return node;
    }
    schema.path("properties").properties().forEach(each -> each.setValue(hoist(each.getValue())));
    for (String key : List.of("items", "additionalProperties")) {
      if (schema.has(key)) {
        schema.set(key, hoist(schema.get(key)));
      }
    }
    if (schema.get("oneOf") instanceof ArrayNode variants) {
      hoistVariants(variants, schema.path("discriminator"));
    }
    // In OpenAPI 3.0.3, nullable does not override the other constraints.
    if (schema.path("nullable").asBoolean() && schema.get("enum") instanceof ArrayNode values) {
      values.addNull();
    }
    if (!schema.has("title")) {
      return schema;
    }
    JsonNode nullable = schema.remove("nullable");
    ObjectNode reference = schema.objectNode().put("$ref", "#/components/schemas/" + name(schema));
    if (nullable == null) {
      return reference;
    }
    // OpenAPI 3.0 ignores the neighbors of a reference.
    ObjectNode holder = schema.objectNode().set("nullable", nullable);
    holder.putArray("allOf").add(reference);
    return holder;
  }

  /** A variant's tag is the one value that its discriminating property may have. */
  private void hoistVariants(ArrayNode variants, JsonNode discriminator) {
    String property = discriminator.path("propertyName").asText();
    for (int i = 0; i < variants.size(); i++) {
      JsonNode tag = variants.get(i).path("properties").path(property).path("enum").path(0);
      JsonNode variant = hoist(variants.get(i));
      variants.set(i, variant);
      if (tag.isTextual() && variant.has("$ref") && discriminator instanceof ObjectNode known) {
        known.withObjectProperty("mapping").set(tag.asText(), variant.get("$ref"));
      }
    }
  }

  /** Different schemas with one title get a number. */
  private String name(ObjectNode schema) {
    String title = schema.get("title").asText().replaceAll("[^A-Za-z0-9._-]", "_");
    String name = title;
    for (int i = 2; components.has(name) && !components.get(name).equals(schema); i++) {
      name = title + i;
    }
    components.set(name, schema);
    return name;
  }
}
