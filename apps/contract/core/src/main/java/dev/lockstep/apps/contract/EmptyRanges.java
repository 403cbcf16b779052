package dev.lockstep.apps.contract;

import dev.lockstep.api.SortedStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first entry of a range, and remembers which ranges have none. A store passes over its
 * deleted keys one by one, which no gas can pay for, because their number differs between replicas.
 * With this a call passes over each of them once at most.
 */
@NullMarked
final class EmptyRanges {
  private final SortedStore store;

  /** From the first key of a range to the first one beyond it. No two ranges overlap. */
  private final NavigableMap<byte[], byte[]> empty = new TreeMap<>(Arrays::compareUnsigned);

  private final List<byte[]> deleted = new ArrayList<>();

  EmptyRanges(SortedStore store) {
    this.store = store;
  }

  private static boolean isBelow(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  void deleted(byte[] key) {
    deleted.add(key);
  }

  int deletions() {
    return deleted.size();
  }

  /** All deletions but the first so many are undone. */
  void keepDeletions(int count) {
    List<byte[]> undone = deleted.subList(count, deleted.size());
    undone.forEach(this::written);
    undone.clear();
  }

  /** The key has been given a value. */
  void written(byte[] key) {
    Map.Entry<byte[], byte[]> around = empty.floorEntry(key);
    if (around != null && isBelow(key, around.getValue())) {
      empty.remove(around.getKey());
      add(around.getKey(), key);
      add(successor(key), around.getValue());
    }
  }

  Map.@Nullable Entry<byte[], byte[]> first(byte[] from, byte[] to) {
    List<Map.Entry<byte[], byte[]>> found = new ArrayList<>(1);
    byte[] at = from;
    while (found.isEmpty() && isBelow(at, to)) {
      Map.Entry<byte[], byte[]> known = empty.floorEntry(at);
      if (known != null && isBelow(at, known.getValue())) {
        at = known.getValue();
      } else {
        byte[] next = empty.higherKey(at);
        byte[] end = next != null && isBelow(next, to) ? next : to;
        store.scan(at, end, (key, value) -> !found.add(Map.entry(key, value)));
        at = found.isEmpty() ? end : found.get(0).getKey();
      }
    }
    add(from, at);
    return found.isEmpty() ? null : found.get(0);
  }

  Map.@Nullable Entry<byte[], byte[]> last(byte[] from, byte[] to) {
    List<Map.Entry<byte[], byte[]>> found = new ArrayList<>(1);
    byte[] at = to;
    while (found.isEmpty() && isBelow(from, at)) {
      Map.Entry<byte[], byte[]> known = empty.lowerEntry(at);
      if (known != null && !isBelow(known.getValue(), at)) {
        at = known.getKey();
      } else {
        byte[] start = known != null && isBelow(from, known.getValue()) ? known.getValue() : from;
        store.scanBackward(start, at, (key, value) -> !found.add(Map.entry(key, value)));
        at = found.isEmpty() ? start : successor(found.get(0).getKey());
      }
    }
    add(at, to);
    return found.isEmpty() ? null : found.get(0);
  }

  /** Joins the range with those that it touches. */
  private void add(byte[] from, byte[] to) {
    if (!isBelow(from, to)) {
      return;
    }
    Map.Entry<byte[], byte[]> before = empty.floorEntry(from);
    byte[] start = before != null && !isBelow(before.getValue(), from) ? before.getKey() : from;
    NavigableMap<byte[], byte[]> joined = empty.subMap(start, true, to, true);
    byte[] end =
        joined.isEmpty() || isBelow(joined.lastEntry().getValue(), to)
            ? to
            : joined.lastEntry().getValue();
    joined.clear();
    empty.put(start, end);
  }
}
