package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The effects of a transaction's statements. They form a hash chain, so the endorsements of the
 * last one cover all.
 *
 * @param endorsements by replica
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
@NullMarked
public record Certificate(
    long transaction, List<byte[]> effects, Map<Integer, Endorsement> endorsements) {
  /** The most that the rows of one statement may take. */
  public static final int ROW_BYTES_MAX = 24 << 20;

  /** The most that a statement or a batch may take with its values. */
  public static final int STEP_BYTES_MAX = 64 << 20;

  /** The most that the effects of a transaction may take. */
  public static final int BYTES_MAX = ROW_BYTES_MAX + STEP_BYTES_MAX;

  public Certificate {
    effects = List.copyOf(effects);
    endorsements = Collections.unmodifiableMap(new TreeMap<>(endorsements));
  }

  /** The digest of no effects. */
  public static byte[] start() {
    return new byte[ResultHash.BYTES];
  }

  /** The digest of a chain with one more effect. */
  public static byte[] link(byte[] previous, byte[] effect) {
    return ResultHash.digest(
        new ByteWriter().bytes(previous).bytes(ResultHash.digest(effect)).toByteArray());
  }

  /** The bytes that a replica signs. No other signature of Lockstep begins with them. */
  public static byte[] statement(
      byte[] cluster, UUID client, long transaction, byte[] digest, long tenure) {
    return new ByteWriter()
        .text("LOCKSTEP-SQL-EFFECTS")
        .bytes(cluster)
        .client(client)
        .i64(transaction)
        .bytes(digest)
        .i64(tenure)
        .toByteArray();
  }

  /** Of the chain up to its last effect. */
  public byte[] digest() {
    byte[] digest = start();
    for (byte[] effect : effects) {
      digest = link(digest, effect);
    }
    return digest;
  }

  /** Names the endorsers with their tenures. */
  public long tenure() {

    ByteWriter out = new ByteWriter();
    endorsements.forEach((replica, each) -> out.i32(replica).i64(each.tenure()));
    return ByteBuffer.wrap(ResultHash.digest(out.toByteArray())).getLong() | 1;
  }

  void write(ByteWriter out) {
    MessageCodec.writeList(out.i64(transaction), effects, ByteWriter::bytes);
    out.i32(endorsements.size());
    endorsements.forEach((replica, each) -> each.write(out.i32(replica)));
  }

  static Certificate read(ByteReader in) throws RefusedException {
    long transaction = in.i64();

    List<byte[]> effects = MessageCodec.readList(in, 4, from -> from.bytes(Integer.MAX_VALUE));
    Map<Integer, Endorsement> endorsements = new TreeMap<>();
    for (int i = in.count(16); i > 0; i--) {
      endorsements.put(in.i32(), Endorsement.read(in));
    }
    return new Certificate(transaction, effects, endorsements);
  }
}
