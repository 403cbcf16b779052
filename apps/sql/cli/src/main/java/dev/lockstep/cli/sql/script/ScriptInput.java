package dev.lockstep.cli.sql.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.cli.input.InputText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a script, which may be compressed with gzip. The first line feed decides what ends a
 * line: LF or CR LF. Other carriage returns are data, as in the strings of a dump, unless the
 * script begins without any line feed.
 */
@NullMarked
public final class ScriptInput {
  private final Reader reader;

  /** Whether {@link #reader} returns one character for each byte, to be decoded line by line. */
  private final boolean undecoded;

  /** Whether a byte order mark or the user named the encoding, which the script cannot change. */
  private final boolean fixed;

  private final char[] buffer = new char[1 << 16];
  private int position;
  private int limit;
  private Charset charset;
  private boolean returnEndsLine;
  private boolean returnPrecedesFeed;
  private boolean afterReturn;
  private long line;

  /**
   * Starts to read.
   *
   * @param given the encoding; null for UTF-8, or what the script itself declares
   */
  public ScriptInput(InputStream source, @Nullable Charset given) throws IOException {
    InputStream bytes = new BufferedInputStream(source);
    if (InputText.magic(bytes).startsWith("1f8b")) {
      bytes = new BufferedInputStream(new GZIPInputStream(bytes, buffer.length));
    }
    String magic = InputText.magic(bytes);
    if (magic.equals("5047444d50") || magic.equals("746f632e64")) {
      throw new IOException(
          "This is an archive of pg_dump, not SQL; convert it with 'pg_restore -f dump.sql FILE'");
    } else if (magic.startsWith("504b0304")) {
      throw new IOException("This is a ZIP archive; unpack it first");
    }
    Charset unmarked = given == null ? UTF_8 : given;
    BOMInputStream text = InputText.afterMark(bytes, unmarked);
    fixed = text.hasBOM() || given != null;
    charset = Charsets.toCharset(text.getBOMCharsetName(), unmarked);
    undecoded = !charset.name().contains("UTF-16") && !charset.name().contains("UTF-32");
    reader = new InputStreamReader(text, (undecoded ? ISO_8859_1 : charset).newDecoder());
  }

  /** Follows {@code SET client_encoding}, which names the encoding as PostgreSQL does. */
  void declareEncoding(String name) throws ScriptException {
    String upper = name.toUpperCase(Locale.ROOT);
    if (fixed || upper.equals("SQL_ASCII") || upper.equals("UNICODE")) {
      return;
    }
    String java =
        switch (upper) {
          case "SJIS" -> "windows-31j";
          case "LATIN7" -> "ISO-8859-13";
          case "KOI8R", "KOI8U" -> "KOI8-" + upper.charAt(4);
          case "WIN866" -> "IBM866";
          default -> upper.replaceFirst("^WIN", "windows-").replace("ISO_8859_", "ISO-8859-");
        };
    try {
      charset = Charset.forName(java);
    } catch (IllegalArgumentException e) {
      throw new ScriptException(
          line, "the encoding " + name + " is not known; convert the script to UTF-8");
    }
  }

  /** The number of the line that {@link #next} returned last, from 1. */
  public long line() {
    return line;
  }

  /** The next line without its ending, or null at the end. */
  public @Nullable String next() throws IOException {
    try {
      StringBuilder text = new StringBuilder();
      while (position < limit || fill()) {
        char c = buffer[position++];
        boolean secondHalf = afterReturn && c == '\n';
        afterReturn = c == '\r' && returnEndsLine;
        if (secondHalf) {
          continue;
        } else if (c == '\n' || afterReturn) {
          boolean hasReturn = !text.isEmpty() && text.charAt(text.length() - 1) == '\r';
          returnPrecedesFeed |= line == 0 && hasReturn;
          text.setLength(text.length() - (returnPrecedesFeed && hasReturn ? 1 : 0));
          return finished(text);
        } else if (text.append(c).length() > StatementSplitter.CHARACTERS_MAX) {
          throw new ScriptException(line + 1, "the line is longer than 64 MiB");
        }
      }
      return text.isEmpty() ? null : finished(text);
    } catch (CharacterCodingException e) {
      throw new ScriptException(
          line + 1,
          "the text is not "
              + charset
              + "; save the file as UTF-8, or name its encoding, such as --encoding windows-1252");
    } catch (EOFException | ZipException e) {
      throw new ScriptException(line + 1, "the compressed file is damaged or incomplete");
    }
  }

  private boolean fill() throws IOException {
    boolean first = line == 0 && limit == 0;
    position = 0;
    limit = Math.max(0, reader.read(buffer));
    if (first) {
      String start = new String(buffer, 0, limit);
      int end = start.indexOf('\r');
      returnEndsLine = end >= 0 && end < limit - 1 && start.indexOf('\n') < 0;
    }
    return limit > 0;
  }

  private String finished(StringBuilder characters) throws CharacterCodingException {
    String text = characters.toString();
    if (undecoded) {
      text = charset.newDecoder().decode(ByteBuffer.wrap(text.getBytes(ISO_8859_1))).toString();
    }
    line++;
    return text;
  }
}
