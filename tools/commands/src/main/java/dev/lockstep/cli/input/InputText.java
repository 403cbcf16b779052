package dev.lockstep.cli.input;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.NullMarked;

/**
 * The text of an input file, without its byte order mark. It limits how much is read for one
 * record, so that an unclosed quote cannot fill the memory.
 */
@NullMarked
public final class InputText extends Reader {
  /** Enough for the largest value with every byte escaped in JSON. */
  private static final int MAX_RECORD_CHARS = 4 << 20;

  private static final int PEEK_CHARS = 64 << 10;

  /** Replaces undecodable bytes, so that {@link #check} can name their line. */
  private static final String UNDECODABLE = String.valueOf((char) 0xdc00);

  private final Charset charset;
  private final Reader decoded;
  private final String start;
  private int startPosition;
  private long recordLine = 1;
  private long recordChars;

  /** The first bytes show that the file cannot be read as text. */
  public static final class NotTextException extends IOException {
    private static final long serialVersionUID = 1L;

    NotTextException(String reason) {
      super(reason);
    }
  }

  /** A byte order mark overrides the given charset. */
  public InputText(Path file, Charset given) throws IOException {
    InputStream bytes = new BufferedInputStream(Files.newInputStream(file));
    try {
      refuseArchive(magic(bytes));
      BOMInputStream text = afterMark(bytes, given);
      charset = Charsets.toCharset(text.getBOMCharsetName(), given);
      decoded =
          new InputStreamReader(
              text,
              charset
                  .newDecoder()
                  .onMalformedInput(CodingErrorAction.REPLACE)
                  .onUnmappableCharacter(CodingErrorAction.REPLACE)
                  .replaceWith(UNDECODABLE));
      char[] first = new char[PEEK_CHARS];
      int length = Math.max(0, decoded.read(first));
      start = new String(first, 0, length).replaceFirst("^\\x{FEFF}+", "");
    } catch (IOException e) {
      bytes.close();
      throw e;
    }
  }

  private static void refuseArchive(String magic) throws NotTextException {
    if (magic.startsWith("504b0304") || magic.startsWith("d0cf11e0")) {
      throw new NotTextException("This is a workbook or a ZIP archive; save it as CSV first");
    } else if (magic.startsWith("1f8b")) {
      throw new NotTextException("This file is compressed with gzip; unpack it first");
    }
  }

  /** The first five bytes in hexadecimal, which stay unread. The stream must support marks. */
  public static String magic(InputStream bytes) throws IOException {
    bytes.mark(5);
    String magic = HexFormat.of().formatHex(bytes.readNBytes(5));
    bytes.reset();
    return magic;
  }

  /**
   * The bytes after a byte order mark, and the encoding that it names. UTF-16 without one is
   * refused in place of UTF-8, which would read it as text with zeros.
   */
  public static BOMInputStream afterMark(InputStream bytes, Charset given) throws IOException {
    String magic = magic(bytes);
    if (given.equals(StandardCharsets.UTF_8) && magic.matches("(..00..00|00..00..).*")) {
      throw new NotTextException(
          "This looks like UTF-16 without a byte order mark; give --encoding UTF-16"
              + (magic.startsWith("00") ? "BE" : "LE"));
    }
    return BOMInputStream.builder()
        .setInputStream(bytes)
        .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
        .get();
  }

  /** The start of the text, up to 64 Ki characters, whatever was read since. */
  public String start() {
    return start;
  }

  /** The next record begins on this line. */
  public void beginRecord(long line) {
    recordLine = line;
    recordChars = 0;
  }

  /** Refuses text with bytes that could not be decoded, or with half a surrogate pair. */
  public void check(long line, String text) throws BadRecordException {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!Character.isSupplementaryCodePoint(text.codePointAt(i))) {
          throw new BadRecordException(
              line,
              "the text is not "
                  + charset
                  + "; save the file as UTF-8, or name its encoding, such as --encoding"
                  + " windows-1252");
        }
        i++;
      }
    }
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    if (recordChars > MAX_RECORD_CHARS) {
      throw new BadRecordException(
          recordLine,
          "the record has more than " + MAX_RECORD_CHARS + " characters; is a quote not closed?");
    }
    int count = Math.min(length, start.length() - startPosition);
    if (count > 0) {
      start.getChars(startPosition, startPosition + count, buffer, offset);
      startPosition += count;
    } else {
      count = decoded.read(buffer, offset, length);
    }
    recordChars += Math.max(0, count);
    return count;
  }

  @Override
  public void close() throws IOException {
    decoded.close();
  }
}
