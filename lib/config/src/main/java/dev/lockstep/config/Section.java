package dev.lockstep.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A mapping in a YAML file, read key by key. Whoever reads one asks for all the keys that there may
 * be, and then calls {@link #end}, which refuses all others.
 */
public final class Section {

  private final Path file;
  private final String prefix;
  private final JsonNode node;
  private final Set<String> known = new LinkedHashSet<>();

  private Section(Path file, String prefix, JsonNode node) {
    this.file = file;
    this.prefix = prefix;
    this.node = node;
  }

  /** Reads a file of format version 1. */
  public static Section read(Path file) throws IOException {
    return read(file, 1);
  }

  /** Whether a file of any version has this key, which tells what kind of file it is. */
  static boolean isKeyOf(Path file, String key) throws IOException {
    return read(file, Integer.MAX_VALUE).has(key);
  }

  /** Reads a file of a format version up to {@code newest}. */
  static Section read(Path file, int newest) throws IOException {
    return new Section(file, "", YamlDocument.read(file, newest));
  }

  private ConfigException wrong(String key, String rule) {
    return new ConfigException(
        file + ": " + prefix + key + " is " + node.get(key) + " but must be " + rule);
  }

  /** Whether the key is there, also without a value or misspelled. */
  boolean names(String key) {
    for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
      if (Spelling.isClose(names.next(), key)) {
        return true;
      }
    }
    return false;
  }

  /** All keys, for a section whose keys are the user's choice. */
  public List<String> keys() {
    List<String> keys = new ArrayList<>();
    node.fieldNames().forEachRemaining(keys::add);
    return keys;
  }

  public boolean has(String key) {
    known.add(key);
    return node.hasNonNull(key);
  }

  /** Leaves out keys that stored files may have, and that mean nothing any more. */
  void drop(String... keys) {
    if (node instanceof ObjectNode fields) {
      fields.remove(List.of(keys));
    }
  }

  private JsonNode required(String key) throws ConfigException {
    if (!has(key)) {
      if (node.has(key)) {
        throw new ConfigException(file + ": " + prefix + key + " has no value");
      }
      // An unknown key is the likelier mistake, and the sentence for it is the better one.
      refuseMisspellingOf(key);
      throw new ConfigException(file + ": " + prefix + key + " is missing");
    }
    return node.get(key);
  }

  private void refuseMisspellingOf(String key) throws ConfigException {
    for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!known.contains(name) && Spelling.isClose(name, key)) {
        throw new ConfigException(unknown(name, List.of(key)));
      }
    }
  }

  String string(String key) throws ConfigException {
    JsonNode value = required(key);
    if (!value.isTextual()) {
      throw wrong(key, "a string (in quotes if it looks like a number)");
    }
    return value.textValue();
  }

  /** A single value as text, also if it looks like a number. */
  public String text(String key) throws ConfigException {
    JsonNode value = required(key);
    if (!value.isValueNode()) {
      throw wrong(key, "a single value");
    }
    return value.asText();
  }

  /** The same, or null if the key is there without a value. */
  public String textOrNull(String key) throws ConfigException {
    return !has(key) && node.has(key) ? null : text(key);
  }

  /** A list of single values; empty if the key is there without a value. */
  public List<String> texts(String key) throws ConfigException {
    List<String> texts = new ArrayList<>();
    if (has(key) || !node.has(key)) {
      JsonNode list = required(key);
      if (!list.isArray() || list.valueStream().anyMatch(e -> e.isNull() || !e.isValueNode())) {
        throw wrong(key, "a list of single values");
      }
      list.forEach(each -> texts.add(each.asText()));
    }
    return texts;
  }

  /** A string that has no spaces of its own, without those that wrapping a line adds. */
  String unwrapped(String key) throws ConfigException {
    return unwrap(string(key));
  }

  static String unwrap(String text) {
    return text.replaceAll("\\s", "");
  }

  /** A path, relative to the folder that the file is in. */
  public Path path(String key) throws ConfigException {
    return file.resolveSibling(string(key)).normalize();
  }

  public int integer(String key) throws ConfigException {
    long value = number(key);
    if (value != (int) value) {
      throw wrong(key, "a whole number");
    }
    return (int) value;
  }

  long number(String key) throws ConfigException {
    try {
      return Long.parseLong(required(key).asText()); // templates often quote numbers
    } catch (NumberFormatException e) {
      throw wrong(key, "a whole number");
    }
  }

  int integer(String key, int otherwise) throws ConfigException {
    return has(key) ? integer(key) : otherwise;
  }

  public int port(String key) throws ConfigException {
    int port = integer(key);
    if (port < 1 || port > 65_535) {
      throw wrong(key, "1 to 65535");
    }
    return port;
  }

  boolean flag(String key) throws ConfigException {
    JsonNode value = required(key);
    if (!value.isBoolean()) {
      throw wrong(key, "true or false");
    }
    return value.booleanValue();
  }

  long quantity(String key, Units units) throws ConfigException {
    return units.parse(required(key).asText()).orElseThrow(() -> wrong(key, units.rule()));
  }

  long quantity(String key, Units units, long otherwise) throws ConfigException {
    return has(key) ? quantity(key, units) : otherwise;
  }

  /** A size that has to fit an int. */
  int size(String key) throws ConfigException {
    long size = quantity(key, Units.SIZE);
    if (size > Integer.MAX_VALUE) {
      throw wrong(key, "less than 2 GiB");
    }
    return (int) size;
  }

  <T> T oneOf(String key, Map<String, T> choices) throws ConfigException {
    T value = choices.get(required(key).asText());
    if (value == null) {
      throw wrong(key, "one of " + String.join(", ", choices.keySet()));
    }
    return value;
  }

  /** The value as something else. */
  <T> T parsed(String key, Parser<T> parser) throws ConfigException {
    String text = string(key);
    try {
      return parser.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(file + ": " + prefix + key + ": " + e.getMessage(), e);
    }
  }

  /** Throws {@link IllegalArgumentException} with a sentence. */
  @FunctionalInterface
  interface Parser<T> {
    T parse(String text);
  }

  public Section section(String key) throws ConfigException {
    JsonNode value = required(key);
    if (!value.isObject()) {
      throw wrong(key, "a section: lines of 'key: value', indented");
    }
    return new Section(file, prefix + key + ".", value);
  }

  public List<Section> sections(String key) throws ConfigException {
    JsonNode value = required(key);
    if (!value.isArray()) {
      throw wrong(key, "a list: entries that begin with '- '");
    }
    List<Section> sections = new ArrayList<>();
    for (JsonNode element : value) {
      String name = prefix + key + "[" + sections.size() + "]";
      if (!element.isObject()) {
        throw new ConfigException(
            file + ": " + name + " is " + element + " but must be lines of 'key: value'");
      }
      sections.add(new Section(file, name + ".", element));
    }
    return sections;
  }

  /** Refuses a value, also one that was left out, that does not keep a rule. */
  void require(boolean holds, String key, String value, String rule) throws ConfigException {
    if (!holds) {
      throw new ConfigException(
          file + ": " + prefix + key + " is " + value + " but must be " + rule);
    }
  }

  /** Refuses keys that nobody asked for. */
  public void end() throws ConfigException {
    for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!known.contains(name) && !(prefix + name).equals(YamlDocument.VERSION)) {
        throw new ConfigException(unknown(name, known));
      }
    }
  }

  private String unknown(String name, Collection<String> candidates) {
    return file
        + ": there is no key "
        + prefix
        + name
        + Spelling.closest(name, candidates)
            .map(close -> "; did you mean " + close + "?")
            .orElse("; the keys there are " + String.join(", ", candidates));
  }

  /** Makes what was read into a value whose rules are its own, and names the file if it refuses. */
  <T> T checked(Supplier<T> value) throws ConfigException {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new ConfigException(file + ": " + e.getMessage(), e);
    }
  }
}
