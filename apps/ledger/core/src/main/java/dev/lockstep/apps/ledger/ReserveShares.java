package dev.lockstep.apps.ledger;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * What each client has taken of a full ledger's reserve. Nobody gets more than it leaves to the
 * others, so one client gets at most half. It is replicated state, and belongs to the executing
 * thread.
 */
@NullMarked
final class ReserveShares {
  /** Further clients have one share together. */
  static final int MOST_CLIENTS = 4096;

  private static final UUID FURTHER = new UUID(0, 0);
  private static final int SHARE_BYTES = 3 * Long.BYTES;

  private final SortedMap<UUID, Long> taken = new TreeMap<>();

  /** Adds the bytes to the client's share, unless that would then exceed what stays free. */
  boolean take(UUID client, long bytes, long freeBytes) {
    UUID holder = taken.size() < MOST_CLIENTS || taken.containsKey(client) ? client : FURTHER;
    long share = taken.getOrDefault(holder, 0L) + bytes;
    if (share > freeBytes - bytes) {
      return false;
    }
    taken.put(holder, share);
    return true;
  }

  boolean isEmpty() {
    return taken.isEmpty();
  }

  void clear() {
    taken.clear();
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + taken.size() * SHARE_BYTES);
    out.putInt(taken.size());
    taken.forEach((client, bytes) ->
        out.putLong(client.getMostSignificantBits())
            .putLong(client.getLeastSignificantBits())
            .putLong(bytes));
    return out.array();
  }

  /** Snapshots hold the shares only while there are any. */
  void restore(InputStream stream, boolean inSnapshot) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    int count = inSnapshot ? in.readInt() : 0;
    if (count < 0 || count > MOST_CLIENTS + 1) {
      throw new IOException("the snapshot of a ledger has " + count + " shares of its reserve");
    }
    taken.clear();
    for (int i = 0; i < count; i++) {
      taken.put(new UUID(in.readLong(), in.readLong()), in.readLong());
    }
  }
}
