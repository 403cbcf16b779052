package dev.lockstep.sql.jdbc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.sql.Clob;
import java.sql.NClob;
import java.sql.SQLDataException;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A CLOB in the program's memory. Unlike the JDK's {@code SerialClob} it can grow. */
@NullMarked
final class MemoryClob implements NClob {
  /** Null after {@link #free}. */
  private @Nullable StringBuilder content;

  MemoryClob(String text) {
    content = new StringBuilder(text);
  }

  private StringBuilder content() throws SQLException {
    if (content == null) {
      throw new SQLException("The large object has been freed.", "0F001");
    }
    return content;
  }

  /** The index for a position from 1 to one past the end. */
  private int index(long position) throws SQLException {
    if (position < 1 || position > length() + 1) {
      throw new SQLDataException(
          "Position " + position + " is outside a large object of length " + length() + ".",
          "22011");
    }
    return (int) position - 1;
  }

  @Override
  public long length() throws SQLException {
    return content().length();
  }

  @Override
  public String getSubString(long position, int length) throws SQLException {
    int from = index(position);
    if (length < 0) {
      throw new SQLDataException("The length " + length + " is negative.", "22011");
    }
    return content().substring(from, (int) Math.min(length(), (long) from + length));
  }

  @Override
  public Reader getCharacterStream() throws SQLException {
    return new StringReader(content().toString());
  }

  @Override
  public Reader getCharacterStream(long position, long length) throws SQLException {
    return new StringReader(getSubString(position, (int) Math.min(length, length())));
  }

  @Override
  public InputStream getAsciiStream() throws SQLException {
    return new ByteArrayInputStream(content().toString().getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public long position(String pattern, long start) throws SQLException {
    int found = content().indexOf(pattern, index(Math.min(start, length() + 1)));
    return found < 0 ? -1 : found + 1L;
  }

  @Override
  public long position(Clob pattern, long start) throws SQLException {
    return position(pattern.getSubString(1, (int) pattern.length()), start);
  }

  @Override
  public int setString(long position, String text) throws SQLException {
    int from = index(position);
    content().replace(from, from + text.length(), text);
    return text.length();
  }

  @Override
  public int setString(long position, String text, int offset, int length) throws SQLException {
    if (offset < 0 || length < 0 || length > text.length() - offset) {
      throw new SQLDataException(
          "Offset " + offset + " and length " + length + " are outside the value.", "22011");
    }
    return setString(position, text.substring(offset, offset + length));
  }

  @Override
  public Writer setCharacterStream(long position) throws SQLException {
    int from = index(position);
    return new Writer() {
      private long next = from + 1L;

      @Override
      public void write(char[] characters, int offset, int length) throws IOException {
        try {
          next += setString(next, new String(characters, offset, length));
        } catch (SQLException e) {
          throw new IOException(e.getMessage(), e);
        }
      }

      @Override
      public void flush() {}

      @Override
      public void close() {}
    };
  }

  @Override
  public OutputStream setAsciiStream(long position) throws SQLException {
    Writer writer = setCharacterStream(position);
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        writer.write(value & 0xff);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        writer.write(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
      }
    };
  }

  @Override
  public void truncate(long length) throws SQLException {
    content().setLength(index(length + 1));
  }

  @Override
  public void free() {
    content = null;
  }
}
