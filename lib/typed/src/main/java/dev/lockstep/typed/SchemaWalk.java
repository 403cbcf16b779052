package dev.lockstep.typed;

import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Follows a schema through JSON, and replaces each sealed value. It throws {@link Mismatch} where
 * the two differ in form: a private value in a wrong place would otherwise reach the group.
 *
 * @param isStrict whether an unknown field is a mismatch. A later version's result may have one
 * @param replace gets a sealed value and its schema
 */
@NullMarked
record SchemaWalk(boolean isStrict, BiFunction<JsonTree, JsonTree, JsonTree> replace) {
  JsonTree apply(JsonTree value, JsonTree schema) {
    if (value.isNull() && !schema.get("nullable").isNull()) {
      return value;
    } else if (!schema.get("oneOf").isNull()) {
      return apply(value, variant(value, schema));
    }
    String type = schema.get("type").string();
    if (!value.kind().name().equalsIgnoreCase(type.equals("integer") ? "number" : type)) {
      throw new Mismatch("must be a JSON " + type);
    } else if (isStrict
        && !schema.get("enum").isNull()
        && !schema.get("enum").items().contains(value)) {
      throw new Mismatch("must be one of " + schema.get("enum"));
    } else if (!schema.get(SealedValueCodec.MARK).isNull()) {
      return replace.apply(value, schema);
    }
    for (int i = 0; i < value.items().size(); i++) {
      value.items().set(i, part(Integer.toString(i), value.items().get(i), schema.get("items")));
    }
    fields(value, schema);
    return value;
  }

  /** Checks and replaces the fields of an object. */
  void fields(JsonTree value, JsonTree schema) {
    value
        .fields()
        .replaceAll((name, field) ->
            part(
                name,
                field,
                schema
                    .get("properties")
                    .fields()
                    .getOrDefault(name, schema.get("additionalProperties"))));
    for (JsonTree required : schema.get("required").items()) {
      if (!value.fields().containsKey(required.string())) {
        throw new Mismatch("is missing").in(required.string());
      }
    }
  }

  private JsonTree part(String name, JsonTree value, JsonTree schema) {
    try {
      if (schema.isNull() && isStrict) {
        throw new Mismatch("is unknown");
      }
      return schema.isNull() ? value : apply(value, schema);
    } catch (Mismatch e) {
      throw e.in(name);
    }
  }

  private static JsonTree variant(JsonTree value, JsonTree schema) {
    String tag = schema.get("discriminator").get("propertyName").string();
    return schema.get("oneOf").items().stream()
        .filter(
            each -> each.get("properties").get(tag).get("enum").items().contains(value.get(tag)))
        .findFirst()
        .orElseThrow(() -> new Mismatch("names none of the records").in(tag));
  }
}
