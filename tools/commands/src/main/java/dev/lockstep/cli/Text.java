package dev.lockstep.cli;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Byte strings as people write and read them. */
public final class Text {
  private Text() {}

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The text, or if the bytes are not UTF-8, 0x and their hexadecimal digits. */
  public static String of(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return "0x" + HexFormat.of().formatHex(bytes);
    }
  }

  /** On one line, and without what a terminal would obey: control characters become escapes. */
  public static String printable(String text) {
    return harmless(text).replace("\n", "\\n").replace("\t", "\\t");
  }

  /** Without what a terminal would obey, but with its lines and columns. */
  public static String harmless(String text) {
    StringBuilder out = new StringBuilder(text.length());
    text.chars()
        .forEach(each -> {
          if (each == '\r') {
            out.append("\\r");
          } else if (Character.isISOControl(each) && each != '\n' && each != '\t') {
            out.append(String.format("\\u%04x", each));
          } else {
            out.append((char) each);
          }
        });
    return out.toString();
  }
}
