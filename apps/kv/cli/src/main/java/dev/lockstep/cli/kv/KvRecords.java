package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.Invoker;
import dev.lockstep.cli.RoutingClient;
import dev.lockstep.cli.Text;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** The entries of the key-value store in files. */
@NullMarked
final class KvRecords implements RecordType<KvRecords.Pair> {
  /** The format and operation bytes, and two lengths. */
  private static final int PUT_OVERHEAD_BYTES = 10;

  private static final int ENTRIES_PER_READ = 10_000;
  private static final String BASE64 = "_base64";

  record Pair(byte[] key, byte[] value) {}

  @Override
  public List<String> header() {
    return List.of("key", "value");
  }

  @Override
  public boolean isHeader(List<String> cells) {
    return cells.containsAll(header());
  }

  @Override
  public UnaryOperator<List<String>> columns(List<String> names, Consumer<String> remarks) {
    for (String name : header()) {
      if (Collections.frequency(names, name) > 1) {
        throw new IllegalArgumentException("the header has two columns named " + name);
      }
    }
    List<String> others =
        names.stream().filter(name -> !name.isEmpty() && !header().contains(name)).toList();
    if (!others.isEmpty()) {
      remarks.accept(
          "These columns are not loaded: " + Text.printable(String.join(", ", others)) + ".");
    }
    int key = names.indexOf("key");
    int value = names.indexOf("value");
    return cells -> {
      // In a row that does not fit the header, a missing quote may have shifted the cells.
      if (names.size() > 2 && cells.size() != names.size()) {
        throw new IllegalArgumentException(
            "the header has %d columns, but this row has %d".formatted(names.size(), cells.size()));
      }
      return cells.size() == names.size() ? List.of(cells.get(key), cells.get(value)) : cells;
    };
  }

  @Override
  public int namedColumns(List<String> header) {
    return header.size();
  }

  @Override
  public Pair fromRow(List<String> cells, String delimiterName) {
    if (cells.size() < 2 || !cells.stream().skip(2).allMatch(String::isEmpty)) {
      throw new IllegalArgumentException(
          "expected a key and a value, separated by a "
              + delimiterName
              + ", but found "
              + (cells.size() == 1
                  ? "1 field (--delimiter names another separator)"
                  : cells.size() + " fields (a value with a " + delimiterName + " needs quotes)"));
    }
    return new Pair(Text.bytes(cells.get(0)), Text.bytes(cells.get(1)));
  }

  @Override
  public Optional<Pair> fromLine(String line) {
    if (line.isBlank()) {
      return Optional.empty();
    }
    return Optional.of(fromRow(List.of(line.split("\t", 2)), "tab"));
  }

  @Override
  public Pair fromJson(JsonNode object) {
    return new Pair(bytes(object, "key"), bytes(object, "value"));
  }

  private static byte[] bytes(JsonNode object, String field) {
    if (!object.has(field + BASE64)) {
      return Text.bytes(JsonLinesReader.text(object.path(field), field));
    } else if (object.has(field)) {
      throw new IllegalArgumentException(
          "\"" + field + "\" and \"" + field + BASE64 + "\" exclude each other");
    }
    String encoded = JsonLinesReader.text(object.path(field + BASE64), field + BASE64);
    try {
      return Base64.getDecoder().decode(encoded);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + field + BASE64 + "\" is not valid Base64", e);
    }
  }

  @Override
  public Optional<String> tooLarge(Pair pair, int maxCommandBytes) {
    int key = pair.key().length;
    int value = pair.value().length;
    return RecordType.exceeds("the key", key, KeyValueService.KEY_BYTES_MAX, "the store")
        .or(() ->
            RecordType.exceeds(
                "the value with its key",
                key + value,
                maxCommandBytes - PUT_OVERHEAD_BYTES,
                "limits.request-bytes"))
        .or(() ->
            RecordType.exceeds("the value", value, KeyValueService.VALUE_BYTES_MAX, "the store"));
  }

  @Override
  public Optional<byte[]> key(Pair pair) {
    return Optional.of(pair.key());
  }

  /** Writes all entries in the order of their keys. */
  static void export(Invoker invoker, StateReading out) throws IOException {
    KeyValueStore store = new KeyValueStore(invoker);
    out.expect(store.count(Optional.empty(), Optional.empty()));
    Optional<byte[]> next = Optional.empty();
    do {
      KeyValueStore.Page page = store.range(next, Optional.empty(), ENTRIES_PER_READ);
      for (KeyValueStore.Entry entry : page.entries()) {
        Map<String, Object> fields = new LinkedHashMap<>();
        put(fields, "key", entry.key());
        put(fields, "value", entry.value());
        out.add(fields);
        out.note(entry.version());
        out.advance();
      }
      if (next.isEmpty() && page.next().isEmpty() && !(invoker instanceof RoutingClient)) {
        out.markAsOneCall();
      }
      next = page.next();
    } while (next.isPresent());
  }

  private static void put(Map<String, Object> fields, String field, byte[] bytes) {
    try {
      fields.put(
          field, StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException binary) {
      fields.put(field + BASE64, Base64.getEncoder().encodeToString(bytes));
    }
  }
}
