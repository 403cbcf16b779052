package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Whole JSON texts. The verdict on an input depends on no setting, hash seed or message of the
 * parser.
 */
@NullMarked
final class CanonicalJson {
  static final int MAX_DEPTH = 32;

  /**
   * Its table of names would refuse colliding ones by a random seed. The limits are ours to check.
   */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private CanonicalJson() {}

  /** Throws {@link IllegalArgumentException} for a value that has no encoding. */
  static byte[] write(String prefix, Codec codec, @Nullable Object value, int version) {
    StringBuilder out = new StringBuilder(64).append(prefix);
    try {
      codec.write(Mismatch.present(value), out, version);
    } catch (Mismatch e) {
      throw new IllegalArgumentException(e.sentence("the value"), e);
    }
    return out.toString().getBytes(UTF_8);
  }

  static void quote(String text, StringBuilder out) {
    JsonStringEncoder.getInstance().quoteAsString(wellFormed(text), out.append('"'));
    out.append('"');
  }

  /** Half a surrogate pair would become a question mark in UTF-8. */
  static String wellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (Character.isSurrogate(each)
          && (++i == text.length() || !Character.isSurrogatePair(each, text.charAt(i)))) {
        throw new Mismatch("is not valid Unicode");
      }
    }
    return text;
  }

  /**
   * Reads the bytes from an offset on, or throws {@link Mismatch}. No text at all counts as null.
   */
  static Object read(byte[] bytes, int from, Codec codec, int version) {
    char[] text = text(bytes, from);
    try (JsonParser in = JSON.createParser(text)) {
      in.nextToken();
      Object value = codec.read(in, version);
      if (in.nextToken() != null) {
        throw malformed();
      }
      return value;
    } catch (Mismatch | RefusedException e) {
      // How far a parser has looked ahead must not decide which error comes first.
      requireJson(text);
      throw e;
    } catch (IOException e) {
      throw malformed();
    }
  }

  /**
   * The JSON from an offset on with sorted fields, whatever its type; or throws {@link Mismatch}.
   */
  static byte[] normalForm(byte[] bytes, int from) {
    char[] text = text(bytes, from);
    requireJson(text);
    try (JsonParser in = JSON.createParser(text)) {
      return (in.nextToken() == null ? "" : normalForm(in)).getBytes(UTF_8);
    } catch (IOException e) {
      throw malformed();
    }
  }

  private static String normalForm(JsonParser in) throws IOException {
    JsonToken first = in.currentToken();
    if (first == JsonToken.FIELD_NAME) {
      String name = quoted(in.getText());
      in.nextToken();
      return name + ":" + normalForm(in);
    } else if (!first.isStructStart()) {
      return first == JsonToken.VALUE_STRING ? quoted(in.getText()) : in.getText();
    }
    List<String> parts = new ArrayList<>();
    while (!in.nextToken().isStructEnd()) {
      parts.add(normalForm(in));
    }
    if (first == JsonToken.START_ARRAY) {
      return "[" + String.join(",", parts) + "]";
    }
    Collections.sort(parts);
    return "{" + String.join(",", parts) + "}";
  }

  private static String quoted(String text) {
    StringBuilder out = new StringBuilder();
    quote(text, out);
    return out.toString();
  }

  private static char[] text(byte[] bytes, int from) {
    String text = new String(bytes, from, bytes.length - from, UTF_8);
    if (text.indexOf(0xfffd) >= 0
        && !Arrays.equals(text.getBytes(UTF_8), Arrays.copyOfRange(bytes, from, bytes.length))) {
      throw new Mismatch("is not UTF-8");
    }
    return (!text.isEmpty() && text.charAt(0) == 0xfeff ? text.substring(1) : text).toCharArray();
  }

  private static void requireJson(char[] text) {
    try (JsonParser in = JSON.createParser(text)) {
      int depth = 0;
      int values = 0;
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        values += depth == 0 ? 1 : 0;
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (depth > MAX_DEPTH) {
          throw new Mismatch("has more than " + MAX_DEPTH + " levels");
        } else if (values > 1) {
          throw malformed();
        }
      }
    } catch (IOException e) {
      throw malformed();
    }
  }

  private static Mismatch malformed() {
    return new Mismatch("is not valid JSON");
  }

  static boolean isNull(JsonParser in) {
    return !in.hasCurrentToken() || in.hasToken(JsonToken.VALUE_NULL);
  }
}
