package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Whole JSON texts. */
@NullMarked
final class CanonicalJson {
  static final int MAX_DEPTH = 32;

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
    out.append('"');
    if (isPlain(text)) {
      out.append(text);
    } else {
      JsonStringEncoder.getInstance().quoteAsString(wellFormed(text), out);
    }
    out.append('"');
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each < ' ' || each == '"' || each == '\\' || Character.isSurrogate(each)) {
        return false;
      }
    }
    return true;
  }

  /** Half a surrogate pair would become a question mark in UTF-8. */
  static String wellFormed(String text) {
    if (!isWellFormed(text)) {
      throw new Mismatch("is not valid Unicode");
    }
    return text;
  }

  static boolean isWellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (Character.isSurrogate(each)
          && (++i == text.length() || !Character.isSurrogatePair(each, text.charAt(i)))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reads the bytes from an offset on, or throws {@link Mismatch}. No text at all counts as null.
   */
  static Object read(byte[] bytes, int from, Codec codec, int version) {
    return read(bytes, from, codec, version, null);
  }

  /** The same for an argument, whose sealed values must be by this organisation. */
  static Object read(
      byte[] bytes, int from, Codec codec, int version, @Nullable Supplier<String> author) {
    JsonReader in = new JsonReader(bytes, from);
    in.expectAuthor(author);
    try {
      Object value = codec.read(in, version);
      in.requireEnd();
      return value;
    } catch (Mismatch | RefusedException e) {
      // A text that is no JSON is refused as such, whatever else is wrong with it.
      requireJson(bytes, from);
      throw e;
    }
  }

  /**
   * The JSON from an offset on with sorted fields, whatever its type; or throws {@link Mismatch}.
   */
  static byte[] normalForm(byte[] bytes, int from) {
    requireJson(bytes, from);
    JsonReader in = new JsonReader(bytes, from);
    return (in.isAtEnd() ? "" : normalForm(in)).getBytes(UTF_8);
  }

  private static String normalForm(JsonReader in) {
    JsonReader.Kind kind = in.kind();
    List<String> parts = new ArrayList<>();
    if (kind == JsonReader.Kind.ARRAY) {
      for (boolean more = in.firstElement(); more; more = in.nextElement()) {
        parts.add(normalForm(in));
      }
      return "[" + String.join(",", parts) + "]";
    } else if (kind == JsonReader.Kind.OBJECT) {
      for (boolean more = in.firstField(); more; more = in.nextField()) {
        parts.add(quoted(in.name()) + ":" + normalForm(in));
      }
      Collections.sort(parts);
      return "{" + String.join(",", parts) + "}";
    }
    return kind == JsonReader.Kind.STRING ? quoted(in.scalar()) : in.scalar();
  }

  static String quoted(String text) {
    StringBuilder out = new StringBuilder();
    quote(text, out);
    return out.toString();
  }

  private static void requireJson(byte[] bytes, int from) {
    JsonReader in = new JsonReader(bytes, from);
    if (!in.isAtEnd()) {
      in.skip();
      in.requireEnd();
    }
  }
}
