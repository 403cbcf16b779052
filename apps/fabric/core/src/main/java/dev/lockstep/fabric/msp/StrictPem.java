package dev.lockstep.fabric.msp;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the first PEM block of a text. Accepts nothing that Go's {@code encoding/pem} refuses. */
@NullMarked
final class StrictPem {
  private static final String DASHES = "-----";
  private static final Pattern BLOCK =
      Pattern.compile(
          "-----BEGIN ([A-Z0-9 ]*+)-----[ \\t]*+\\r?\\n([A-Za-z0-9+/= \\t\\r\\n]*+)(?<=\\n)-----END \\1-----[ \\t]*+(?:\\r?\\n|\\z)");

  private StrictPem() {}

  /** The content of the block; null if the text has none, or one with headers or other damage. */
  static byte @Nullable [] decodeOrNull(ByteString bytes) {
    String text = bytes.toString(StandardCharsets.ISO_8859_1);
    int begin = text.indexOf(DASHES + "BEGIN ");
    if (begin < 0 || begin > 0 && text.charAt(begin - 1) != '\n') {
      return null;
    }
    Matcher block = BLOCK.matcher(text).region(begin, text.length());
    if (!block.lookingAt()) {
      return null;
    }
    String base64 = block.group(2).replaceAll("\\s", "");
    try {
      return base64.length() % 4 == 0 ? Base64.getDecoder().decode(base64) : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
