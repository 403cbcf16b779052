package dev.lockstep.cli.input;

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
      bytes.mark(4);
      charset = charset(HexFormat.of().formatHex(bytes.readNBytes(4)), given);
      bytes.reset();
      decoded =
          new InputStreamReader(
              bytes,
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

  private static Charset charset(String magic, Charset given) throws IOException {
    if (magic.equals("504b0304") || magic.equals("d0cf11e0")) {
      throw new NotTextException("This is a workbook or a ZIP archive; save it as CSV first");
    } else if (magic.startsWith("1f8b")) {
      throw new NotTextException("This file is compressed with gzip; unpack it first");
    } else if (magic.equals("fffe0000") || magic.equals("0000feff")) {
      return Charset.forName("UTF-32");
    } else if (magic.startsWith("fffe") || magic.startsWith("feff")) {
      return StandardCharsets.UTF_16;
    } else if (magic.startsWith("efbbbf")) {
      return StandardCharsets.UTF_8;
    } else if (given.equals(StandardCharsets.UTF_8) && magic.matches("..00..00|00..00..")) {
      throw new NotTextException(
          "This looks like UTF-16 without a byte order mark; give --encoding UTF-16"
              + (magic.endsWith("00") ? "LE" : "BE"));
    }
    return given;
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
