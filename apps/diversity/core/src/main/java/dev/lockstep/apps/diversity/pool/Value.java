package dev.lockstep.apps.diversity.pool;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A JSON or YAML value that knows its path. Each accessor throws {@link InvalidValue} if the type
 * is wrong, so a damaged field is never mistaken for an empty one.
 */
@NullMarked
public final class Value {
  private static final int DATE_LENGTH = "2024-01-31".length();

  private static final Pattern OFFSET = Pattern.compile(".*[+-]\\d\\d:\\d\\d");

  private final JsonNode node;
  private final @Nullable Value parent;

  /** The key in the parent, or the index. */
  private final Object step;

  /** The root of a document or record. */
  public Value(JsonNode node) {
    this(node, null, "");
  }

  private Value(JsonNode node, @Nullable Value parent, Object step) {
    this.node = node;
    this.parent = parent;
    this.step = step;
  }

  private String path() {
    String before = parent == null ? "" : parent.path();
    if (step instanceof Integer) {
      return before + "[" + step + "]";
    }
    return before.isEmpty() ? step.toString() : before + "." + step;
  }

  /** The failure for a value that breaks a rule, such as "a list". */
  public InvalidValue mustBe(String rule) {
    String name = parent == null ? "the record" : path();
    if (!isPresent()) {
      return new InvalidValue(name + " is missing; it must be " + rule);
    }
    return new InvalidValue(
        name + " is " + InvalidValue.printable(node.toString()) + " but must be " + rule);
  }

  public boolean isPresent() {
    return !node.isMissingNode() && !node.isNull();
  }

  /** Whether the value is this string. */
  public boolean is(String text) {
    return text.equals(node.textValue());
  }

  /** The keys of a mapping; none for any other value. */
  List<String> keys() {
    return node.properties().stream().map(Map.Entry::getKey).toList();
  }

  /** A field, which may be absent. */
  public Value get(String key) {
    if (isPresent() && !node.isObject()) {
      throw mustBe("a set of keys and values");
    }
    return new Value(node.path(key), this, key);
  }

  /** Converts the value if it is present. */
  public <T> Optional<T> optional(Function<Value, T> convert) {
    return isPresent() ? Optional.of(convert.apply(this)) : Optional.empty();
  }

  /** The elements of a list; none if the value is absent. */
  public List<Value> list() {
    if (isPresent() && !node.isArray()) {
      throw mustBe("a list");
    }
    List<Value> elements = new ArrayList<>(node.size());
    for (int i = 0; i < node.size(); i++) {
      elements.add(new Value(node.get(i), this, i));
    }
    return elements;
  }

  /** Like {@link #list}, but a single value stands for a list of one. */
  List<Value> oneOrMore() {
    List<Value> elements = node.isArray() ? list() : List.of(this);
    if (elements.isEmpty()) {
      throw mustBe("a list with at least one entry");
    }
    return elements;
  }

  /** A string that is not blank, without surrounding spaces. */
  public String text() {
    if (!node.isTextual() || node.textValue().isBlank()) {
      throw mustBe(node.isNumber() ? "a string; put it in quotes" : "a string that is not empty");
    }
    return node.textValue().strip();
  }

  /** A string that matches the pattern. */
  public String text(Pattern pattern, String rule) {
    if (!isPresent()
        || (node.isTextual() && !pattern.matcher(node.textValue().strip()).matches())) {
      throw mustBe(rule);
    }
    return text();
  }

  /** A string or a whole number. Other numbers need quotes, because 14.10 would become 14.1. */
  String textOrInteger() {
    return node.isIntegralNumber() ? node.asText() : text();
  }

  public int integer(int min, int max) {
    if (!node.isInt() || node.intValue() < min || node.intValue() > max) {
      throw mustBe("a whole number from " + min + (max == Integer.MAX_VALUE ? "" : " to " + max));
    }
    return node.intValue();
  }

  /** A whole number that is not negative. */
  public int count() {
    return integer(0, Integer.MAX_VALUE);
  }

  public double number(int min, int max) {
    if (!node.isNumber() || !(node.doubleValue() >= min && node.doubleValue() <= max)) {
      throw mustBe("a number from " + min + " to " + max);
    }
    return node.doubleValue();
  }

  public boolean flag() {
    if (!node.isBoolean()) {
      throw mustBe("true or false");
    }
    return node.booleanValue();
  }

  /** An ISO 8601 date, or the date in UTC of such a timestamp. */
  public LocalDate date() {
    String text = node.asText().strip();
    boolean hasTime = text.length() > DATE_LENGTH && "Tt ".indexOf(text.charAt(DATE_LENGTH)) >= 0;
    try {
      if (hasTime && OFFSET.matcher(text).matches()) {
        return LocalDate.ofInstant(
            OffsetDateTime.parse(text.replace(' ', 'T')).toInstant(), ZoneOffset.UTC);
      }
      return LocalDate.parse(hasTime ? text.substring(0, DATE_LENGTH) : text);
    } catch (DateTimeException e) {
      throw mustBe("a date like 2024-01-31");
    }
  }

  /** Refuses all other keys, so that a misspelled one is not ignored. */
  void allowOnly(String... keys) {
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      if (!List.of(keys).contains(field.getKey())) {
        throw new InvalidValue(
            "there is no key %s; the keys there are %s"
                .formatted(
                    InvalidValue.printable(get(field.getKey()).path()), String.join(", ", keys)));
      }
    }
  }
}
