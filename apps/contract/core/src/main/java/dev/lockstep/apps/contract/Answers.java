package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Trap;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;

/** Reads what an entry point returns: {@code {"ok": ...}} or {@code {"error": "..."}}. */
@NullMarked
final class Answers {
  /** Limits are stated and names are not pooled, because the library's defaults may change. */
  static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(64)
                  .maxNumberLength(1_000)
                  .maxNameLength(Program.MAX_RESULT_BYTES)
                  .maxStringLength(Program.MAX_RESULT_BYTES)
                  .build())
          .build();

  private Answers() {}

  /**
   * The result has the response as the contract wrote it, or the decoded answer to a query.
   *
   * @throws Trap if the answer has another form, or has messages for other contracts
   */
  static Result read(byte[] answer, boolean isQuery) {
    return read(answer, isQuery, false);
  }

  static Result read(byte[] answer, boolean isQuery, boolean allowsMessages) {
    String text = new String(answer, UTF_8);
    try (JsonParser in = JSON.createParser(text.toCharArray())) {
      require(in.nextToken() == JsonToken.START_OBJECT);
      String name = in.nextFieldName();
      JsonToken value = in.nextToken();
      Result result;
      if ("error".equals(name)) {
        require(value == JsonToken.VALUE_STRING);
        result = Result.failure(Result.Kind.REJECTED, wellFormed(in.getText().getBytes(UTF_8)));
      } else if (isQuery) {
        require("ok".equals(name) && value == JsonToken.VALUE_STRING);
        result = ok(wellFormed(Base64.getDecoder().decode(in.getText())));
      } else {
        require("ok".equals(name) && value == JsonToken.START_OBJECT);
        result = ok(response(in, text, allowsMessages));
      }
      require(in.nextToken() == JsonToken.END_OBJECT && in.nextToken() == null);
      return result;
    } catch (IOException | IllegalArgumentException e) {
      throw malformed();
    }
  }

  private static String wellFormed(byte[] text) {
    return new String(text, UTF_8);
  }

  private static Result ok(String text) {
    return new Result(Result.Kind.OK, "", text, 0);
  }

  /**
   * Reads the whole response before it refuses messages. The token at which the parser notices bad
   * syntax depends on the JVM's version of Unicode.
   */
  private static String response(JsonParser in, String text, boolean allowsMessages)
      throws IOException {
    int start = (int) in.currentTokenLocation().getCharOffset();
    boolean hasMessages = false;
    for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
      JsonToken value = in.nextToken();
      if (field.equals("messages") && value == JsonToken.START_ARRAY) {
        while (in.nextToken() != JsonToken.END_ARRAY) {
          hasMessages = true;
          in.skipChildren();
        }
      } else {
        hasMessages |= field.equals("messages");
        in.skipChildren();
      }
    }
    if (hasMessages && !allowsMessages) {
      throw new Trap("its response has messages, and calls between contracts are not available");
    }
    return text.substring(start, (int) in.currentTokenLocation().getCharOffset() + 1);
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw malformed();
    }
  }

  private static Trap malformed() {
    return new Trap("its result is not the JSON that CosmWasm defines");
  }
}
