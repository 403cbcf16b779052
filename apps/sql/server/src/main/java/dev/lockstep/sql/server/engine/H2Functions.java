package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Random;
import java.util.UUID;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.util.JSR310Utils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Functions that take the place of H2's own. H2 calls them by name, so they are public. */
@NullMarked
public final class H2Functions {
  private H2Functions() {}

  /** {@code RANDOM_UUID()}, from the session's seeded generator. */
  public static UUID randomUuid(Connection connection) {
    Random random = H2Control.sessionOf(connection).getRandom();
    return uuid(random.nextLong(), 4, random);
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
    return uuid(millis << 16 | session.getRandom().nextInt(1 << 16), 7, session.getRandom());
  }

  private static UUID uuid(long high, int version, Random random) {
    return new UUID(
        (high & ~0xF000L) | (long) version << 12,
        (random.nextLong() & 0x3FFFFFFFFFFFFFFFL) | Long.MIN_VALUE);
  }
}
