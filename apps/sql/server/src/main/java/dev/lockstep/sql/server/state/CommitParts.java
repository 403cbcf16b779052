package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.SqlCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The commits that are being ordered in parts. Part of the replicated state. Service thread only.
 */
@NullMarked
public final class CommitParts {
  /** A commit has signatures and names beside its effects. */
  public static final int COMMIT_BYTES_MAX = Certificate.BYTES_MAX + (1 << 20);

  private static final long BYTES_MAX = 2L * COMMIT_BYTES_MAX;
  private static final int COMMITS_MAX = 64;
  static final long SILENCE_MICROS = 30_000_000;

  /** Smaller parts are joined, so that a list of them takes little more than their bytes. */
  private static final int PIECE_BYTES_MIN = 1 << 16;

  /** Its pieces never change, so a snapshot needs no copy of them. */
  private record Partial(int total, long heardMicros, List<byte[]> pieces) {}

  private final Map<TransactionKey, Partial> partial = new LinkedHashMap<>();

  /**
   * Takes a part.
   *
   * @return the whole commit after its last part, and no bytes after any other. Null if there is no
   *     room for it, or if the earlier parts are gone
   */
  public byte @Nullable [] add(UUID client, SqlCommand.Part part, long nowMicros)
      throws RefusedException {
    TransactionKey key = new TransactionKey(client, part.transaction());
    Partial earlier = partial.remove(key);
    long end = (long) part.offset() + part.bytes().length;
    if (part.total() > COMMIT_BYTES_MAX
        || part.bytes().length == 0
        || part.offset() < 0
        || end > part.total()) {
      throw new RefusedException(
          Status.MALFORMED, "A part does not fit its commit, or that is too large.");
    }
    List<byte[]> pieces =
        earlier == null || part.offset() == 0 ? new ArrayList<>() : earlier.pieces;
    if (lengthOf(pieces) != part.offset() || !hasRoom(client, part.total())) {
      return null;
    }
    pieces.add(
        !pieces.isEmpty() && pieces.getLast().length < PIECE_BYTES_MIN
            ? joined(List.of(pieces.removeLast(), part.bytes()))
            : part.bytes());
    if (end == part.total()) {
      return joined(pieces);
    }
    partial.put(key, new Partial(part.total(), nowMicros, pieces));
    return new byte[0];
  }

  public static int lengthOf(List<byte[]> pieces) {
    return pieces.stream().mapToInt(piece -> piece.length).sum();
  }

  static byte[] joined(List<byte[]> pieces) {
    ByteBuffer all = ByteBuffer.allocate(lengthOf(pieces));
    pieces.forEach(all::put);
    return all.array();
  }

  /** Whether the commit of a part awaits more. */
  public boolean has(UUID client, SqlCommand.Part part) {
    return partial.containsKey(new TransactionKey(client, part.transaction()));
  }

  /** One client leaves room for the largest commit of another. */
  private boolean hasRoom(UUID client, int more) {
    List<Partial> own =
        partial.entrySet().stream()
            .filter(each -> each.getKey().client().equals(client))
            .map(Map.Entry::getValue)
            .toList();
    return partial.size() < COMMITS_MAX
        && own.size() < COMMITS_MAX / 2
        && reserved(partial.values()) + more <= BYTES_MAX
        && reserved(own) + more <= BYTES_MAX - COMMIT_BYTES_MAX;
  }

  private static long reserved(Collection<Partial> some) {
    return some.stream().mapToLong(Partial::total).sum();
  }

  /** Forgets those whose clients are silent. */
  public void expire(long nowMicros) {
    partial.values().removeIf(each -> Math.abs(nowMicros - each.heardMicros) > SILENCE_MICROS);
  }

  /** In pieces that follow each other. */
  List<byte[]> encode() {
    List<byte[]> pieces = new ArrayList<>();
    pieces.add(new ByteWriter().i32(partial.size()).toByteArray());
    partial.forEach((key, each) -> {
      pieces.add(
          new ByteWriter()
              .client(key.client())
              .i64(key.number())
              .i32(each.total)
              .i64(each.heardMicros)
              .i32(lengthOf(each.pieces))
              .toByteArray());
      pieces.addAll(each.pieces);
    });
    return pieces;
  }

  void read(ByteReader in) throws RefusedException {
    for (int i = in.count(5 * Long.BYTES); i > 0; i--) {
      TransactionKey key = new TransactionKey(in.client(), in.i64());
      Partial each = new Partial(in.i32(), in.i64(), new ArrayList<>());
      each.pieces.add(in.bytes(COMMIT_BYTES_MAX));
      partial.put(key, each);
    }
  }
}
