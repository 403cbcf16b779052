package dev.lockstep.sql.jdbc;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/** A BLOB in the program's memory. Unlike the JDK's {@code SerialBlob} it can grow. */
@NullMarked
final class MemoryBlob implements Blob {
  /** Holds one character for each byte. */
  private final MemoryClob content;

  MemoryBlob(byte[] bytes) {
    content = new MemoryClob(text(bytes));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  @Override
  public long length() throws SQLException {
    return content.length();
  }

  @Override
  public byte[] getBytes(long position, int length) throws SQLException {
    return content.getSubString(position, length).getBytes(StandardCharsets.ISO_8859_1);
  }

  @Override
  public InputStream getBinaryStream() throws SQLException {
    return getBinaryStream(1, length());
  }

  @Override
  public InputStream getBinaryStream(long position, long length) throws SQLException {
    return new ByteArrayInputStream(getBytes(position, (int) Math.min(length, length())));
  }

  @Override
  public long position(byte[] pattern, long start) throws SQLException {
    return content.position(text(pattern), start);
  }

  @Override
  public long position(Blob pattern, long start) throws SQLException {
    return position(pattern.getBytes(1, (int) pattern.length()), start);
  }

  @Override
  public int setBytes(long position, byte[] bytes) throws SQLException {
    return content.setString(position, text(bytes));
  }

  @Override
  public int setBytes(long position, byte[] bytes, int offset, int length) throws SQLException {
    return content.setString(position, text(bytes), offset, length);
  }

  @Override
  public OutputStream setBinaryStream(long position) throws SQLException {
    return content.setAsciiStream(position);
  }

  @Override
  public void truncate(long length) throws SQLException {
    content.truncate(length);
  }

  @Override
  public void free() {
    content.free();
  }
}
