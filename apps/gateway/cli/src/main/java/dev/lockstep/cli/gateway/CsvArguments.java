package dev.lockstep.cli.gateway;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.input.BadRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Turns the rows under a header into the arguments of one method, by that method's schema. */
@NullMarked
final class CsvArguments {
  /** The one column of an argument that is no record. */
  private static final String VALUE = "value";

  /**
   * A named column.
   *
   * @param path through the records of the argument; empty for the whole
   * @param optionalDepth the length of the path to the innermost optional value, or -1
   */
  private record Column(String name, List<String> path, JsonNode schema, int optionalDepth) {}

  /** The file's columns. An unnamed one, as spreadsheets add them, is null. */
  private final List<@Nullable Column> columns = new ArrayList<>();

  private final List<Column> named = new ArrayList<>();
  private final int width;

  CsvArguments(JsonNode schema, long line, List<@Nullable String> header)
      throws BadRecordException {
    for (String name : header) {
      Column column = name == null || name.isBlank() ? null : column(schema, line, name.strip());
      if (column != null && named.stream().anyMatch(other -> overlap(column.path, other.path))) {
        throw new BadRecordException(line, "two columns give " + column.name);
      } else if (column != null) {
        named.add(column);
      }
      columns.add(column);
    }
    width = columns.lastIndexOf(named.get(named.size() - 1)) + 1;
    for (JsonNode field : schema.path("required")) {
      if (named.stream().noneMatch(each -> each.path.get(0).equals(field.asText()))) {
        throw new BadRecordException(line, "the header lacks the column " + field.asText());
      }
    }
  }

  private static boolean overlap(List<String> one, List<String> other) {
    int common = Math.min(one.size(), other.size());
    return one.subList(0, common).equals(other.subList(0, common));
  }

  private static Column column(JsonNode argument, long line, String name)
      throws BadRecordException {
    if (!argument.has("properties")) {
      return new Column(
          match(line, name, name, List.of(VALUE)),
          List.of(),
          argument,
          isOptional(argument) ? 0 : -1);
    }
    List<String> path = new ArrayList<>();
    JsonNode schema = argument;
    int optionalDepth = -1;
    for (String part : name.split("\\.", -1)) {
      List<String> fields = new ArrayList<>();
      schema.path("properties").fieldNames().forEachRemaining(fields::add);
      String field = match(line, name, part, fields);
      path.add(field);
      schema = schema.path("properties").path(field);
      optionalDepth = isOptional(schema) ? path.size() : optionalDepth;
    }
    return new Column(String.join(".", path), path, schema, optionalDepth);
  }

  private static boolean isOptional(JsonNode schema) {
    return schema.path("nullable").asBoolean();
  }

  private static String match(long line, String name, String part, List<String> fields)
      throws BadRecordException {
    List<String> alike = fields.stream().filter(part::equalsIgnoreCase).toList();
    if (alike.size() == 1 || alike.contains(part)) {
      return alike.size() == 1 ? alike.get(0) : part;
    }
    throw new BadRecordException(
        line,
        "the first row must name the argument's fields, and '%s' is none of them (%s)"
            .formatted(shown(name), String.join(", ", fields)));
  }

  JsonNode argument(long line, List<@Nullable String> cells) throws BadRecordException {
    if (cells.size() < width) {
      throw new BadRecordException(
          line, "the row has " + cells.size() + " cells, and the header " + width);
    }
    ObjectNode root = ArgumentFile.JSON.createObjectNode();
    for (int i = 0; i < cells.size(); i++) {
      Column column = i < columns.size() ? columns.get(i) : null;
      String cell = cells.get(i);
      if (column == null && cell != null && !cell.isBlank()) {
        throw new BadRecordException(
            line, "cell " + (i + 1) + " has no name in the header; quote a cell with a delimiter");
      } else if (column != null && !isAbsent(column, cells)) {
        put(root, column, value(line, column, cell == null ? "" : cell));
      }
    }
    return named.get(0).path.isEmpty()
        ? Objects.requireNonNullElse(root.get(VALUE), NullNode.instance)
        : root;
  }

  private static void put(ObjectNode root, Column column, JsonNode value) {
    List<String> path = column.path.isEmpty() ? List.of(VALUE) : column.path;
    ObjectNode parent = root;
    for (String field : path.subList(0, path.size() - 1)) {
      parent = parent.withObjectProperty(field);
    }
    parent.set(path.get(path.size() - 1), value);
  }

  /** An optional value is absent if all of its cells are empty. */
  private boolean isAbsent(Column column, List<@Nullable String> cells) {
    if (column.optionalDepth < 0) {
      return false;
    }
    List<String> optional = column.path.subList(0, column.optionalDepth);
    for (int i = 0; i < width; i++) {
      Column other = columns.get(i);
      String cell = cells.get(i);
      if (other != null && cell != null && !cell.isBlank() && overlap(optional, other.path)) {
        return false;
      }
    }
    return true;
  }

  private static JsonNode value(long line, Column column, String cell) throws BadRecordException {
    String type = column.schema.path("type").asText("object");
    String word = cell.strip();
    if (type.equals("string")) {
      boolean isFreeText = !column.schema.has("format") && !column.schema.has("enum");
      return new TextNode(isFreeText ? cell : word);
    } else if (type.equals("boolean") && word.matches("(?i)true|false")) {
      return BooleanNode.valueOf(word.toLowerCase(Locale.ROOT).equals("true"));
    }
    JsonNode value = parsed(word);
    String expected =
        switch (type) {
          case "integer" -> value.isIntegralNumber() ? null : "a whole number, such as 1200";
          case "number" -> value.isNumber() ? null : "a number, such as 1200.50";
          case "boolean" -> "true or false";
          default -> value.isContainerNode() ? null : "an " + type + " in JSON";
        };
    if (expected != null) {
      throw new BadRecordException(
          line, "%s is '%s' but must be %s".formatted(column.name, shown(cell), expected));
    }
    return value;
  }

  private static JsonNode parsed(String text) {
    try {
      return ArgumentFile.JSON.readTree(text);
    } catch (JsonProcessingException e) {
      return NullNode.instance;
    }
  }

  private static String shown(String text) {
    return Text.printable(text.length() > 40 ? text.substring(0, 40) + "..." : text);
  }
}
