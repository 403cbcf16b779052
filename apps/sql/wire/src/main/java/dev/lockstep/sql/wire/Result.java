package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.sql.message.PostgresText;
import java.io.IOException;
import java.sql.SQLException;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a statement gave.
 *
 * @param columns null for a statement without rows
 */
@NullMarked
record Result(String tag, @Nullable List<Result.Column> columns, List<@Nullable Object[]> rows) {
  private static final int OBJECT_BYTES = 32;

  /** The modifier is PostgreSQL's {@code atttypmod}. */
  record Column(String name, PgType type, int modifier) {}

  static Result of(String tag) {
    return new Result(tag, null, List.of());
  }

  /** Roughly what its rows take of the heap. */
  long bytes() {
    long bytes = 0;
    for (@Nullable Object[] row : rows) {
      bytes += bytesOf(row);
    }
    return bytes;
  }

  private static long bytesOf(@Nullable Object value) {
    long bytes = OBJECT_BYTES;
    if (value instanceof String text) {
      bytes += text.length();
    } else if (value instanceof byte[] binary) {
      bytes += binary.length;
    } else if (value instanceof Object[] parts) {
      for (Object part : parts) {
        bytes += bytesOf(part);
      }
    }
    return bytes;
  }

  /** Sends RowDescription, or NoData. */
  static void describe(Link link, @Nullable List<Column> columns, Formats formats)
      throws IOException, SQLException {
    if (columns == null) {
      link.begin('n').send();
      return;
    }
    formats.require(columns.size());
    Link.Outgoing message = link.begin('T').int16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      message
          .string(column.name)
          .int32(0)
          .int16(0)
          .int32(column.type.oid())
          .int16(column.type.length())
          .int32(column.modifier)
          .int16(formats.isBinary(i) ? 1 : 0);
    }
    message.send();
  }

  void sendRows(Link link, int from, int to, Formats formats, Catalog catalog)
      throws IOException, SQLException {
    Capacity.Claim unread = link.memory().sending(new Result(tag, columns, rows.subList(from, to)));
    try (unread) {
      writeRows(link, from, to, formats, catalog);
    }
  }

  private void writeRows(Link link, int from, int to, Formats formats, Catalog catalog)
      throws IOException, SQLException {
    List<Column> all = Objects.requireNonNullElse(columns, List.of());
    Map<Integer, Iterator<byte[]>> binary = new HashMap<>();
    for (int i = 0; i < all.size(); i++) {
      formats.require(all.size());
      if (formats.isBinary(i)) {
        List<Object> values = new ArrayList<>();
        for (@Nullable Object[] row : rows.subList(from, to)) {
          Optional.ofNullable(row[i]).ifPresent(values::add);
        }
        binary.put(i, BinaryResults.of(all.get(i).type, values, catalog).iterator());
      }
    }
    for (@Nullable Object[] row : rows.subList(from, to)) {
      Link.Outgoing message = link.begin('D').int16(all.size());
      for (int i = 0; i < all.size(); i++) {
        Object value = row[i];
        if (value == null) {
          message.int32(-1);
        } else {
          byte[] bytes = binary.containsKey(i) ? binary.get(i).next() : text(value).getBytes(UTF_8);
          message.int32(bytes.length).bytes(bytes);
        }
      }
      message.send();
    }
  }

  static String text(Object value) throws SQLException {
    // The engine's driver has no other value for the end of the day.
    return value.equals(LocalTime.MAX) ? "24:00:00" : PostgresText.of(value, ZoneOffset.UTC);
  }
}
