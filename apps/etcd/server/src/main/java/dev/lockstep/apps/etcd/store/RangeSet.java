package dev.lockstep.apps.etcd.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A union of key ranges with logarithmic look-up. */
@NullMarked
final class RangeSet {
  private final TreeMap<byte[], KeyRange> disjoint = new TreeMap<>(KeyRange.ORDER);

  RangeSet(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.removeIf(KeyRange::isEmpty);
    sorted.sort(Comparator.comparing(range -> range.from, KeyRange.ORDER));
    KeyRange last = null;
    for (KeyRange range : sorted) {
      if (last == null || (last.to != null && KeyRange.ORDER.compare(last.to, range.from) < 0)) {
        last = range;
      } else if (!last.covers(range)) {
        last = new KeyRange(last.from, range.to);
      }
      disjoint.put(last.from, last);
    }
  }

  boolean isNotEmpty() {
    return !disjoint.isEmpty();
  }

  boolean contains(byte[] key) {
    Map.Entry<byte[], KeyRange> floor = disjoint.floorEntry(key);
    return floor != null && floor.getValue().endsAfter(key);
  }

  boolean covers(KeyRange range) {
    Map.Entry<byte[], KeyRange> floor = disjoint.floorEntry(range.from);
    return floor != null && floor.getValue().covers(range);
  }
}
