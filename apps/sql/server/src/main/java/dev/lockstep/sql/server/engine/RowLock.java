package dev.lockstep.sql.server.engine;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.ResultHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A lock that a transaction holds on a row or on a whole table, in terms that are the same on all
 * replicas.
 *
 * @param table see {@link LockTargets}
 * @param key from {@link #keyOf}, or {@link #WHOLE}
 */
@NullMarked
public record RowLock(String table, long key, Mode mode) {
  /** In place of a key: all rows of the table. */
  public static final long WHOLE = 0;

  /** A statement that names more rows than this for its locks locks their whole table instead. */
  public static final int ROWS_MAX = 10_000;

  /** As PostgreSQL's row locks, in the order of their strength. Logs hold the ordinals. */
  public enum Mode {
    /** A new row refers to it through a foreign key. */
    REFERENCE,
    /** {@code FOR SHARE} and {@code FOR KEY SHARE}. */
    SHARE,
    /** It is written on PostgreSQL, which finds the conflicts between two writers itself. */
    WRITE,
    /** {@code FOR NO KEY UPDATE}. */
    NO_KEY_UPDATE,
    /** {@code FOR UPDATE}. */
    UPDATE;

    /** Whether two transactions that hold these on one row must see each other's commits. */
    public boolean conflictsWith(Mode other) {
      if (this == REFERENCE || other == REFERENCE) {
        return this == UPDATE || other == UPDATE;
      }
      return this != other || (this != SHARE && this != WRITE);
    }
  }

  /** The key of a row, from the text of its primary key. It is odd. */
  public static long keyOf(String text) {
    return ByteBuffer.wrap(ResultHash.digest(text.getBytes(StandardCharsets.UTF_8))).getLong() | 1;
  }

  /** The same lock on another row. */
  public RowLock on(long otherKey) {
    return new RowLock(table, otherKey, mode);
  }

  static void write(ByteWriter out, Set<RowLock> locks) {
    out.i32(locks.size());
    locks.stream()
        .sorted(
            Comparator.comparing(RowLock::table)
                .thenComparingLong(RowLock::key)
                .thenComparing(RowLock::mode))
        .forEach(lock -> out.text(lock.table).i64(lock.key).u8(lock.mode.ordinal()));
  }

  static void read(ByteReader in, Set<RowLock> into) throws RefusedException {
    for (int i = in.count(13); i > 0; i--) {
      String table = in.string(RowChanges.NAME_BYTES_MAX);
      long key = in.i64();
      int mode = in.u8();
      if (mode >= Mode.values().length) {
        throw RowChanges.malformed("A lock has the unknown mode " + mode);
      }
      into.add(new RowLock(table, key, Mode.values()[mode]));
    }
  }
}
