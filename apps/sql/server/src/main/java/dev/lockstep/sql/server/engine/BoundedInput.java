package dev.lockstep.sql.server.engine;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.core.VisibleBufferedInputStream;

/**
 * Counts PostgreSQL's messages before pgJDBC, which holds each one whole, reads them. A row or a
 * notice that is too much becomes an error of its statement, and the texts of an error are cut.
 * pgJDBC's own {@code maxResultBuffer} leaves the connection unusable.
 */
@NullMarked
final class BoundedInput extends InputStream {
  private static final int FIELD_BYTES_MAX = 1 << 20;
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  private final DataInputStream in;
  private final QueryExecutor executor;

  /** What the driver reads next: a header, or a whole error. */
  private ByteBuffer head = ByteBuffer.allocate(0);

  /** What follows the head unchanged. */
  private int bodyBytes;

  private boolean countsRows;
  private boolean isRefused;
  private long resultBytes;
  private long admittedBytes;

  private BoundedInput(InputStream in, QueryExecutor executor) {
    this.in = new DataInputStream(new BufferedInputStream(in));
    this.executor = executor;
  }

  /** The input of an idle connection. A socket factory would see only the bytes below TLS. */
  static BoundedInput of(Connection connection) {
    try {
      QueryExecutor executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
      Object stream = field(QueryExecutorBase.class, "pgStream").get(executor);
      Field input = field(PGStream.class, "pgInput");
      InputStream wrapped = ((VisibleBufferedInputStream) input.get(stream)).getWrapped();
      if (wrapped instanceof BoundedInput known) {
        return known;
      }
      BoundedInput bounded = new BoundedInput(wrapped, executor);
      input.set(stream, new VisibleBufferedInputStream(bounded, 8192));
      return bounded;
    } catch (ReflectiveOperationException | SQLException e) {
      throw new IllegalStateException("this version of pgJDBC is not supported", e);
    }
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Whether the next rows make one result. Those of a cursor, which come in batches, do not. */
  void countRows(boolean counts) {
    countsRows = counts;
    resultBytes = 0;
    admittedBytes = 0;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    while (!head.hasRemaining() && bodyBytes == 0) {
      int type = in.read();
      if (type < 0) {
        return -1;
      }
      begin(type, in.readInt() - Integer.BYTES);
    }
    if (head.hasRemaining()) {
      int taken = Math.min(length, head.remaining());
      head.get(into, from, taken);
      return taken;
    }
    int read = in.read(into, from, Math.min(length, bodyBytes));
    bodyBytes -= Math.max(0, read);
    return read;
  }

  private void begin(int type, int length) throws IOException {
    boolean isCounted = type == 'N' || (type == 'D' && countsRows);
    if (type == 'E') {
      head = error(cutFields());
    } else if (isCounted && (isRefused || !admits(type, length))) {
      in.skipNBytes(length);
    } else {
      isRefused &= type != 'Z';
      head = header(type, length, 0).flip();
      bodyBytes = length;
    }
  }

  private boolean admits(int type, int length) throws IOException {
    resultBytes += type == 'D' ? HEADER_BYTES + length : 0;
    long bytes = Math.max(resultBytes, length);
    try {
      if (bytes > admittedBytes + LargeResults.BYTES) {
        ResultSize.checkText(bytes);
        LargeResults.admit(bytes);
        admittedBytes = resultBytes;
      }
      return true;
    } catch (SQLException refusal) {
      refuse(refusal);
      return false;
    }
  }

  private void refuse(SQLException refusal) throws IOException {
    isRefused = true;
    String fields = "SERROR\0C" + refusal.getSQLState() + "\0M" + refusal.getMessage() + "\0\0";
    head = error(fields.getBytes(StandardCharsets.UTF_8));
    // An ordered command must get equally far on all replicas.
    if (LargeResults.isTask()) {
      try {
        executor.sendQueryCancel();
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }
  }

  /** Each field ends with a zero, and so does their list. The last ones say where it arose. */
  private byte[] cutFields() throws IOException {
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    int fieldBytes = 0;
    for (byte next = in.readByte(); next != 0 || fieldBytes > 0; next = in.readByte()) {
      fieldBytes = next == 0 ? 0 : fieldBytes + 1;
      if (fieldBytes <= FIELD_BYTES_MAX) {
        fields.write(next);
      }
    }
    fields.write(0);
    return fields.toByteArray();
  }

  private static ByteBuffer error(byte[] fields) {
    return header('E', fields.length, fields.length).put(fields).flip();
  }

  private static ByteBuffer header(int type, int length, int room) {
    return ByteBuffer.allocate(HEADER_BYTES + room).put((byte) type).putInt(length + Integer.BYTES);
  }
}
