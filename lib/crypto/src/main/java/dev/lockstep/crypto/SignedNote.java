package dev.lockstep.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A text with signatures, in the format of c2sp.org/signed-note. Holding one proves nothing until
 * its signatures are verified.
 *
 * @param text ends with a line feed
 */
@NullMarked
public record SignedNote(String text, List<Signature> signatures) {
  /** The longest text, in UTF-8. */
  public static final int MAX_TEXT_BYTES = 66 << 10;

  private static final int MAX_SIGNATURES = 100;
  private static final String DASH = "\u2014 ";
  private static final Pattern SIGNATURE = Pattern.compile(DASH + "([^+\\s\\p{Z}]+) (\\S+)");
  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x09\\x0b-\\x1f]");

  /**
   * One signature line.
   *
   * @param bytes the 4-byte key id and the signature
   */
  public record Signature(String name, Bytes bytes) {}

  /** Refuses a text that the format does not allow. */
  public SignedNote {
    signatures = List.copyOf(signatures);
    if (!text.endsWith("\n")
        || CONTROL.matcher(text).find()
        || !UTF_8.newEncoder().canEncode(text)) {
      throw new VerificationException("the note has a control character or lacks a line feed");
    }
    if (text.getBytes(UTF_8).length > MAX_TEXT_BYTES) {
      throw new VerificationException("the note has more than " + MAX_TEXT_BYTES + " bytes");
    }
  }

  /**
   * Reads what {@link #toString} writes.
   *
   * @throws VerificationException if it is malformed
   */
  public static SignedNote parse(String note) {
    int split = note.lastIndexOf("\n\n");
    if (split < 0 || split + 2 == note.length() || !note.endsWith("\n")) {
      throw new VerificationException("the note does not end with a blank line and signatures");
    }
    List<Signature> signatures = new ArrayList<>();
    for (String line : note.substring(split + 2, note.length() - 1).split("\n", -1)) {
      Matcher parts = SIGNATURE.matcher(line);
      byte[] bytes = parts.matches() ? base64(parts.group(2)) : new byte[0];
      if (bytes.length <= Integer.BYTES || signatures.size() == MAX_SIGNATURES) {
        throw new VerificationException(
            "signature line " + (signatures.size() + 1) + " of the note is malformed");
      }
      signatures.add(new Signature(parts.group(1), new Bytes(bytes)));
    }
    return new SignedNote(note.substring(0, split + 1), signatures);
  }

  /**
   * Decodes base64 in its one canonical spelling, with padding and without stray bits.
   *
   * @throws VerificationException for anything else
   */
  public static byte[] base64(String text) {
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      bytes = new byte[0];
    }
    if (!Base64.getEncoder().encodeToString(bytes).equals(text)) {
      throw new VerificationException("a line is not valid base64");
    }
    return bytes;
  }

  /** The lines of the text. */
  public List<String> lines() {
    return text.lines().toList();
  }

  /** The note in its standard form. */
  @Override
  public String toString() {
    StringBuilder out = new StringBuilder(text).append('\n');
    for (Signature signature : signatures) {
      out.append(DASH).append(signature.name()).append(' ');
      out.append(Base64.getEncoder().encodeToString(signature.bytes().array())).append('\n');
    }
    return out.toString();
  }
}
