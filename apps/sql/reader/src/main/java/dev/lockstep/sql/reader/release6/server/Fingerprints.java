package dev.lockstep.sql.reader.release6.server;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Checksums of this replica's database at recent positions of the order, which it compares with
 * those of its peers. They only inform operators: no decision depends on them. Safe for any number
 * of threads.
 */
@NullMarked
final class Fingerprints {
  private static final int KEPT = 32;

  /**
   * What a checksum covers.
   *
   * @param whole all tables; else the rows that commands have written since the base began
   */
  private record Key(boolean whole, long position) {}

  /** Oldest first. */
  private final Map<Key, Long> kept = new LinkedHashMap<>();

  private Map<Key, Long> latest = Map.of();

  /** The last positions at which more than f peers differed, and at which all tables were equal. */
  private long differed;

  private long agreed;

  /**
   * A command was executed. The last checksum of each base is kept, for peers that are elsewhere.
   */
  synchronized void onExecuted(long position, long checksum, boolean endsBase) {
    latest = Map.of(new Key(false, position), checksum);
    if (endsBase) {
      keep(new Key(false, position), checksum);
    }
  }

  private void keep(Key key, long checksum) {
    kept.put(key, checksum);
    if (kept.size() > KEPT) {
      kept.remove(kept.keySet().iterator().next());
    }
  }

  /** The database is replaced. */
  synchronized void forget() {
    kept.clear();
    latest = Map.of();
    differed = 0;
    agreed = 0;
  }
}
