package dev.lockstep.cli.kv;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Reads JSON objects: one after the other, in an array, or in the array {@code entries} that {@code
 * kv range --json} prints.
 */
@NullMarked
record JsonLinesReader<T>(RecordType<T> type) implements RecordReader<T> {
  private static final Pattern RANGE_OUTPUT =
      Pattern.compile("\\s*\\{\\s*\"entries\"\\s*:\\s*\\[\\s*(?:\\{|]\\s*,\\s*\"more\")");
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** A string as it is; any other value but null as its JSON text. */
  static String text(JsonNode value, String field) {
    if (value.isMissingNode() || value.isNull()) {
      throw new IllegalArgumentException(
          "\"" + field + "\" is " + (value.isNull() ? "null" : "missing"));
    }
    return value.isTextual() ? value.textValue() : value.toString();
  }

  @Override
  public List<String> read(InputText text, RecordType.Sink<T> sink)
      throws IOException, InterruptedException {
    boolean range = RANGE_OUTPUT.matcher(text.start()).lookingAt();
    long line = 1;
    try (JsonParser parser = MAPPER.createParser(text)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        line = parser.currentTokenLocation().getLineNr();
        text.beginRecord(line);
        int depth = parser.getParsingContext().getNestingDepth() - (token.isStructStart() ? 1 : 0);
        boolean envelope = range ? depth < 2 : depth == 0 && isArrayBracket(token);
        if (envelope) {
          continue;
        }
        if (token != JsonToken.START_OBJECT) {
          throw new BadRecordException(line, "expected a JSON object");
        }
        if (!sink.accept(line, record(text, line, MAPPER.readTree(parser)))) {
          break;
        }
      }
    } catch (JsonProcessingException e) {
      throw BadRecordException.notJson(line, e);
    }
    return List.of();
  }

  private static boolean isArrayBracket(JsonToken token) {
    return token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY;
  }

  private T record(InputText text, long line, JsonNode object) throws BadRecordException {
    for (JsonNode value : object) {
      text.check(line, value.isTextual() ? value.textValue() : value.toString());
    }
    try {
      return type.fromJson(object);
    } catch (IllegalArgumentException e) {
      throw new BadRecordException(line, String.valueOf(e.getMessage()));
    }
  }
}
