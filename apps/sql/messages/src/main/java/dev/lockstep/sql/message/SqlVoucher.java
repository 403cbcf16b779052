package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** What a replica signs when it has done the steps of a transaction ahead of the order. */
public final class SqlVoucher {
  private static final String LABEL = "LOCKSTEP-SQL-VOUCHER";

  private SqlVoucher() {}

  /** What a replica signs to say that its database's locale has this digest. */
  public static byte[] locale(byte[] cluster, byte[] digest) {
    return new ByteWriter().text("LOCKSTEP-SQL-LOCALE").bytes(cluster).bytes(digest).toByteArray();
  }

  /** The digest of a voucher whose replica met a lock or a conflict, and so has no opinion. */
  public static byte[] abstention() {
    return new byte[ResultHash.BYTES];
  }

  /** Names the steps of a transaction and what they came to. */
  public static byte[] digest(long transaction, List<SqlCommand.Claim> claims) {
    try {
      return MessageDigest.getInstance("SHA-256")
          .digest(new SqlCommand.Commit(transaction, claims, Map.of()).encode());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /**
   * The bytes that are signed: no other signature of Lockstep begins with them.
   *
   * @param cluster digest of the cluster
   * @param client whose transaction it is
   * @param beginning a number that the order has drawn for the transaction's beginning
   * @param digest of the steps
   */
  public static byte[] statement(byte[] cluster, UUID client, long beginning, byte[] digest) {
    return new ByteWriter()
        .text(LABEL)
        .bytes(cluster)
        .i64(client.getMostSignificantBits())
        .i64(client.getLeastSignificantBits())
        .i64(beginning)
        .bytes(digest)
        .toByteArray();
  }
}
