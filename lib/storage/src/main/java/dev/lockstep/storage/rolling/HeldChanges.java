package dev.lockstep.storage.rolling;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The full sets of changes that a mark may still take back. A migration holds hundreds, so reads go
 * to one map that merges the older ones.
 */
@NullMarked
final class HeldChanges {
  /** These are not merged, so that taking one back is cheap. */
  private static final int NEWEST = 1;

  /** The oldest first. */
  private final List<Changes> sets = new ArrayList<>();

  private final NavigableMap<byte[], Change> merged = new TreeMap<>(Arrays::compareUnsigned);
  private int mergedSets;

  void add(Changes newest) {
    sets.add(newest);
    while (sets.size() - mergedSets > NEWEST) {
      merged.putAll(sets.get(mergedSets++).byKey);
    }
  }

  Changes removeNewest() {
    if (mergedSets == sets.size()) {
      unmerge();
    }
    return sets.remove(sets.size() - 1);
  }

  Changes removeOldest() {
    unmerge();
    return sets.remove(0);
  }

  void clear() {
    unmerge();
    sets.clear();
  }

  private void unmerge() {
    merged.clear();
    mergedSets = 0;
  }

  @Nullable Change get(byte[] key) {
    for (int i = sets.size() - 1; i >= mergedSets; i--) {
      Change found = sets.get(i).byKey.get(key);
      if (found != null) {
        return found;
      }
    }
    return merged.get(key);
  }

  /** Adds cursors over a range, the newest first. */
  void scan(byte @Nullable [] from, byte @Nullable [] to, boolean backward, List<Cursor> cursors) {
    for (int i = sets.size() - 1; i >= mergedSets; i--) {
      cursors.add(Cursor.over(sets.get(i).byKey, from, to, backward));
    }
    if (mergedSets > 0) {
      cursors.add(Cursor.over(merged, from, to, backward));
    }
  }
}
