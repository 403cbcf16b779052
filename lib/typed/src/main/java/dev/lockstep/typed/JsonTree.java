package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * JSON that a client rewrites without knowing its Java type. Scalars keep their spelling.
 *
 * @param text of a scalar, with a string's quotes
 */
@NullMarked
record JsonTree(
    JsonReader.Kind kind, String text, List<JsonTree> items, SortedMap<String, JsonTree> fields) {
  private static final JsonTree NULL =
      new JsonTree(JsonReader.Kind.NULL, "null", List.of(), new TreeMap<>());

  /** A schema has up to three levels for each level of its values. */
  private static final int MAX_DEPTH = 4 * CanonicalJson.MAX_DEPTH;

  /** Reads the bytes from an offset on, or throws {@link Mismatch}. No text counts as null. */
  static JsonTree of(byte[] bytes, int from) {
    JsonReader in = new JsonReader(bytes, from);
    JsonTree tree = in.isAtEnd() ? NULL : read(in, 0);
    in.requireEnd();
    return tree;
  }

  static JsonTree of(String json) {
    return of(json.getBytes(UTF_8), 0);
  }

  private static JsonTree read(JsonReader in, int depth) {
    JsonReader.Kind kind = in.kind();
    JsonTree tree = new JsonTree(kind, "", new ArrayList<>(), new TreeMap<>());
    if (depth > MAX_DEPTH) {
      throw new Mismatch("has too many levels");
    } else if (kind == JsonReader.Kind.ARRAY) {
      for (boolean more = in.firstElement(); more; more = in.nextElement()) {
        tree.items.add(read(in, depth + 1));
      }
    } else if (kind == JsonReader.Kind.OBJECT) {
      for (boolean more = in.firstField(); more; more = in.nextField()) {
        String name = in.name();
        if (tree.fields.put(name, read(in, depth + 1)) != null) {
          throw new Mismatch("is given twice").in(name);
        }
      }
    } else {
      String text =
          kind == JsonReader.Kind.STRING ? CanonicalJson.quoted(in.scalar()) : in.scalar();
      return new JsonTree(kind, text, tree.items, tree.fields);
    }
    return tree;
  }

  /** The field, or JSON's null. */
  JsonTree get(String name) {
    return fields.getOrDefault(name, NULL);
  }

  boolean isNull() {
    return kind == JsonReader.Kind.NULL;
  }

  /** The content of a string. */
  String string() {
    return reader().scalar();
  }

  JsonReader reader() {
    return new JsonReader(bytes(), 0);
  }

  byte[] bytes() {
    return toString().getBytes(UTF_8);
  }

  /** One line, with sorted fields. */
  @Override
  public String toString() {
    return switch (kind) {
      case ARRAY ->
          items.stream().map(JsonTree::toString).collect(Collectors.joining(",", "[", "]"));
      case OBJECT ->
          fields.entrySet().stream()
              .map(each -> CanonicalJson.quoted(each.getKey()) + ":" + each.getValue())
              .collect(Collectors.joining(",", "{", "}"));
      default -> text;
    };
  }
}
