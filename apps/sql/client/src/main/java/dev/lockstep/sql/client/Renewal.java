package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Moves a transaction at READ COMMITTED to a newer snapshot. If the group confirms its steps so
 * far, its plain reads need not give the same results there.
 *
 * @param earlier the number that it has had
 */
@NullMarked
record Renewal(Group group, Claims claims, long earlier, SqlCommand.Begin begin) {

  /** What a renewal takes beside its commit. */
  private static final int OWN_BYTES = 8192;

  private static final long VOUCHING_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A statement's timeout must not look like a silent group, which costs the connection. */
  static long extended(long deadline) {
    long now = System.nanoTime();
    return now + Math.max(deadline - now, ANSWER_NANOS);
  }

  /** All steps have to be repeated. */
  SqlReply unconfirmed(long deadline) throws SQLException {
    claims.restorePlainReads();
    return group.call(new SqlCommand.Renew(earlier, begin, new byte[0]), deadline);
  }

  /**
   * Falls back to {@link #unconfirmed} if another transaction has met the earlier steps.
   *
   * @param passOn has the other replicas do the steps of the attempt
   */
  SqlReply confirmed(Vouchers vouchers, int attempt, Runnable passOn, long deadline)
      throws SQLException {
    long until = Math.min(deadline, System.nanoTime() + VOUCHING_NANOS);
    for (Map<Integer, byte[]> given = Map.of(); ; given = vouchers.given()) {
      byte[] commit = claims.commit(earlier, given, group.commandBytesMax() - OWN_BYTES).encode();
      try {
        SqlReply reply = group.call(new SqlCommand.Renew(earlier, begin, commit), deadline);
        claims.leaveOutPlainReads(begin.schema());
        return reply;
      } catch (SQLException e) {
        if (String.valueOf(e.getSQLState()).matches("(08|57).*")) {
          throw e;
        } else if (e.getErrorCode() != SqlFailure.UNTRIED) {
          return unconfirmed(deadline);
        }
        if (!vouchers.gather(earlier, attempt, claims.all(), passOn, until)) {
          return unconfirmed(deadline);
        }
      }
    }
  }
}
