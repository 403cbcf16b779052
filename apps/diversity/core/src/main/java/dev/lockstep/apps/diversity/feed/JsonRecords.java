package dev.lockstep.apps.diversity.feed;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.pool.InvalidValue;
import dev.lockstep.apps.diversity.pool.Value;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Splits a stream of JSON into records of bounded size. Fields that no reader needs, such as
 * descriptions, are skipped without being stored.
 */
@NullMarked
final class JsonRecords {
  static final int MAX_RECORD_MIB = 64;
  private static final int MAX_VALUES = 500_000;
  private static final int MAX_STRING = 4096;
  private static final int MAX_DEPTH = 64;
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxStringLength(MAX_STRING)
                  .build())
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .build();

  private static final Set<String> NEEDED =
      new HashSet<>(
          List.of(
              """
              id modified published withdrawn aliases upstream related severity type score
              affected package ecosystem name ranges events introduced fixed last_affected
              versions ecosystem_specific urgency ubuntu_priority
              timestamp resultsPerPage startIndex totalResults cve vulnStatus metrics
              cvssMetricV31 cvssMetricV30 cvssMetricV40 cvssMetricV2 cvssData baseScore
              configurations nodes cpeMatch vulnerable criteria versionStartIncluding
              versionStartExcluding versionEndIncluding versionEndExcluding
              affectedData vendor product cpes defaultStatus version lessThan lessThanOrEqual
              status changes
              dateReleased count cveID dateAdded\
              """
                  .split("\\s+")));

  /** Receives the records. Throws {@link InvalidValue} to refuse one. */
  interface Handler {
    /** Called first. The supplier names the file and the position of the current record. */
    void begin(Supplier<String> place);

    /** Whether to keep an element of a list {@code versions}. Such lists can be very long. */
    boolean needsVersion(String version);

    /** An element of the list {@code vulnerabilities} of an NVD or KEV document. */
    void entry(Value entry);

    /** The other fields of such a document, after all its entries. */
    void header(Value header, int entries);

    /** Any other object. */
    void single(Value object);
  }

  private final LimitedInput input;
  private final JsonParser parser;
  private final Handler handler;
  private JsonLocation start;
  private int values;

  private JsonRecords(LimitedInput input, JsonParser parser, Handler handler) {
    this.input = input;
    this.parser = parser;
    this.handler = handler;
    start = parser.currentLocation();
  }

  /**
   * Reads one object, one list of objects, or a sequence of these, to the end of the stream.
   *
   * @throws FeedException with the name and the position
   */
  static void read(InputStream in, String name, Handler handler) throws IOException {
    LimitedInput input = new LimitedInput(in);
    try (JsonParser parser = JSON.createParser(input)) {
      JsonRecords records = new JsonRecords(input, parser, handler);
      handler.begin(() -> place(name, records.start));
      try {
        records.readAll();
      } catch (InvalidValue | LimitExceeded e) {
        throw failure(name, records.start, String.valueOf(e.getMessage()));
      } catch (JsonEOFException | EOFException e) {
        throw failure(name, parser.currentLocation(), "the file is cut off");
      } catch (JacksonException e) {
        String problem = e.getOriginalMessage().replaceFirst("(?s)(: | \\(|, from).*", "");
        throw failure(
            name, parser.currentLocation(), "not valid JSON: " + InvalidValue.printable(problem));
      } catch (IOException e) {
        throw failure(name, parser.currentLocation(), InvalidValue.printable(e.getMessage()));
      }
    }
  }

  private static FeedException failure(String name, JsonLocation at, String problem) {
    return new FeedException(place(name, at) + ": " + problem);
  }

  private static String place(String name, JsonLocation at) {
    return "%s, line %d, column %d".formatted(name, at.getLineNr(), at.getColumnNr());
  }

  private void readAll() throws IOException {
    if (parser.nextToken() == null) {
      throw new InvalidValue("the file is empty");
    }
    do {
      if (parser.currentToken() != JsonToken.START_ARRAY) {
        readObject();
      } else if (parser.nextToken() == JsonToken.END_ARRAY) {
        throw new InvalidValue("the list of records is empty");
      } else {
        do {
          readObject();
        } while (parser.nextToken() != JsonToken.END_ARRAY);
      }
    } while (parser.nextToken() != null);
  }

  private void beginRecord() {
    start = parser.currentTokenLocation();
    values = 0;
    input.remaining = (long) MAX_RECORD_MIB << 20;
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw new InvalidValue("a record must be a JSON object");
    }
  }

  private void readObject() throws IOException {
    beginRecord();
    JsonLocation objectStart = start;
    ObjectNode object = NODES.objectNode();
    int entries = -1;
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      JsonToken token = parser.nextToken();
      if (key.equals("CVE_Items")) {
        throw new InvalidValue("this is NVD's retired format 1.1; download the 2.0 feed");
      } else if (key.equals("vulnerabilities") && token == JsonToken.START_ARRAY) {
        entries = Math.max(entries, 0);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          beginRecord();
          handler.entry(new Value(readValue()));
          entries++;
        }
        start = objectStart;
      } else {
        readField(object, key);
      }
    }
    if (entries < 0) {
      handler.single(new Value(object));
    } else {
      handler.header(new Value(object), entries);
    }
  }

  private void readField(ObjectNode object, String key) throws IOException {
    if (!NEEDED.contains(key)) {
      parser.skipChildren();
    } else if (object.replace(key, key.equals("versions") ? readVersions() : readValue()) != null) {
      throw new InvalidValue("the key " + key + " appears twice");
    }
  }

  private JsonNode readVersions() throws IOException {
    Set<String> needed = new HashSet<>();
    ArrayNode array = NODES.arrayNode();
    if (parser.currentToken() == JsonToken.START_ARRAY) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
          array.add(readValue());
        } else if (parser.currentToken() == JsonToken.VALUE_STRING
            && handler.needsVersion(parser.getText())) {
          needed.add(parser.getText());
        }
        parser.skipChildren();
      }
    }
    parser.skipChildren();
    needed.forEach(array::add);
    return array;
  }

  private JsonNode readValue() throws IOException {
    if (++values > MAX_VALUES) {
      throw new InvalidValue("the record has more than " + MAX_VALUES + " values");
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = NODES.objectNode();
        for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
          parser.nextToken();
          readField(object, key);
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(readValue());
        }
        yield array;
      }
      case VALUE_STRING -> NODES.textNode(parser.getText());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
          parser.getNumberType() == JsonParser.NumberType.INT
              ? NODES.numberNode(parser.getIntValue())
              : NODES.numberNode(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      default -> NODES.nullNode();
    };
  }

  /** Counts bytes after decompression, including those that the parser skips. */
  private static final class LimitedInput extends FilterInputStream {
    private long remaining = (long) MAX_RECORD_MIB << 20;

    LimitedInput(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = in.read(buffer, offset, length);
      remaining -= Math.max(count, 0);
      if (remaining < 0) {
        throw new InvalidValue("the record is larger than " + MAX_RECORD_MIB + " MiB");
      }
      return count;
    }
  }
}
