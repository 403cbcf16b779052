package dev.lockstep.typed;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The entries of a map whose keys start with the same components. See {@link StoredMap#withPrefix}.
 * Each method returns a copy of up to {@code limit} of them, and never any other entry.
 *
 * @param <K> the map's whole key
 * @param <V> the map's value
 */
@NullMarked
public final class StoredSlice<K, V> {
  private final StoredMap<K, V> map;
  private final byte[] start;
  private final byte[] end;

  /** The prefix has a byte below 255, as the zero after a map's name is. */
  StoredSlice(StoredMap<K, V> map, byte[] prefix) {
    this.map = map;
    start = prefix;
    int last = prefix.length - 1;
    while (prefix[last] == -1) {
      last--;
    }
    end = Arrays.copyOf(prefix, last + 1);
    end[last]++;
  }

  /** The first entries, in the order of their keys. */
  public Map<K, V> first(int limit) {
    return map.scan(start, end, false, limit);
  }

  /** The entries after a key, which need not exist: the next page. */
  public Map<K, V> after(K key, int limit) {
    byte[] last = map.encode(key);
    byte[] next = Arrays.copyOf(last, last.length + 1);
    return map.scan(Arrays.compareUnsigned(next, start) > 0 ? next : start, end, false, limit);
  }

  /** The last entries, with the highest key first. */
  public Map<K, V> last(int limit) {
    return map.scan(start, end, true, limit);
  }

  /** The entries before a key, which need not exist, with the highest key first: the next page. */
  public Map<K, V> before(K key, int limit) {
    byte[] bound = map.encode(key);
    return map.scan(start, Arrays.compareUnsigned(bound, end) < 0 ? bound : end, true, limit);
  }
}
