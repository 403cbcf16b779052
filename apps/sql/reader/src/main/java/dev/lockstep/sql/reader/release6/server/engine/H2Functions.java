package dev.lockstep.sql.reader.release6.server.engine;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.UUID;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.util.HasSQL;
import org.h2.util.JSR310Utils;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Functions that take the place of H2's own. H2 calls them by name, so they are public. */
@NullMarked
public final class H2Functions {
  private H2Functions() {}

  /** {@code RANDOM_UUID()}, from the session's seeded generator. */
  public static UUID randomUuid(Connection connection) {
    ByteBuffer random = H2Internals.random(H2Control.sessionOf(connection)).nextHash();
    return uuid(random.getLong(), 4, random);
  }

  /** {@code RANDOM_UUID(version)}; version 7 starts with the transaction's time. */
  public static @Nullable UUID randomUuid(Connection connection, @Nullable Integer version)
      throws SQLException {
    if (version == null || version == 4) {
      return version == null ? null : randomUuid(connection);
    }
    if (version != 7) {
      throw DbException.getInvalidValueException("RANDOM_UUID version", version).getSQLException();
    }
    SessionLocal session = H2Control.sessionOf(connection);
    long millis = JSR310Utils.valueToInstant(session.currentTimestamp(), session).toEpochMilli();
    ByteBuffer random = H2Internals.random(session).nextHash();
    return uuid(millis << 16 | random.getChar(), 7, random);
  }

  /** Seeds the following random values from the statement's seed and these values; always true. */
  public static boolean seedRow(Connection connection, Value... values) {
    StringBuilder row = new StringBuilder();
    for (Value value : values) {
      value.getSQL(row, HasSQL.DEFAULT_SQL_FLAGS).append(',');
    }
    H2Internals.random(H2Control.sessionOf(connection)).startRow(row.toString());
    return true;
  }

  private static UUID uuid(long high, int version, ByteBuffer random) {
    return new UUID(
        (high & ~0xF000L) | (long) version << 12,
        (random.getLong() & 0x3FFFFFFFFFFFFFFFL) | Long.MIN_VALUE);
  }

  /** The key by which a {@link RowLock} names the row with this primary key; null for no row. */
  public static @Nullable Long rowKey(Value... values) {
    return Arrays.asList(values).contains(ValueNull.INSTANCE) ? null : H2Locks.keyOf(values);
  }
}
