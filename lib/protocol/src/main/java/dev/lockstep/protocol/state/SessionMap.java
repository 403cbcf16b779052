package dev.lockstep.protocol.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Something about each of many sessions, by their ids; no value is null. An id is a position in the
 * order ({@link SessionId}), so those that were opened within a short time differ in few bits, and
 * in a hash map that takes them as they are many fall together. Not thread-safe.
 *
 * <p>Each request has its session looked up ten times. So a session has one place in two arrays,
 * where it is found without an object being made. If that is taken it goes into a hash map, which
 * stays quick whatever ids a client invents.
 */
public final class SessionMap<V> {
  /** Odd, so that no two ids become one. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private static final int PLACE_BITS = 10;

  private final long[] ids = new long[1 << PLACE_BITS];
  private final Object[] placed = new Object[ids.length];

  /** Invariant: none of these is at its place too. */
  private final Map<Long, V> others = new HashMap<>();

  private int placedCount;

  static long key(long session) {
    return session * SPREAD;
  }

  private static int place(long session) {
    return (int) (key(session) >>> (Long.SIZE - PLACE_BITS));
  }

  @SuppressWarnings("unchecked") // only put() stores, and it takes a V
  private V at(int place) {
    return (V) placed[place];
  }

  /** What is known of the session, or null. */
  public V get(long session) {
    int place = place(session);
    if (ids[place] == session && placed[place] != null) {
      return at(place);
    }
    return others.isEmpty() ? null : others.get(key(session));
  }

  /** Replaces what was known of the session. */
  public void put(long session, V value) {
    remove(session);
    int place = place(session);
    if (placed[place] == null) {
      ids[place] = session;
      placed[place] = value;
      placedCount++;
    } else {
      others.put(key(session), value);
    }
  }

  /** Returns what was known of the session, or null. */
  public V remove(long session) {
    int place = place(session);
    V value = at(place);
    if (ids[place] == session && value != null) {
      placed[place] = null;
      placedCount--;
      return value;
    }
    return others.isEmpty() ? null : others.remove(key(session));
  }

  public int size() {
    return placedCount + others.size();
  }

  /** A copy, in no particular order: nothing that is seen outside may depend on it. */
  public Collection<V> values() {
    List<V> values = new ArrayList<>(others.values());
    for (int place = 0; place < placed.length; place++) {
      if (placed[place] != null) {
        values.add(at(place));
      }
    }
    return values;
  }

  public void clear() {
    Arrays.fill(placed, null);
    placedCount = 0;
    others.clear();
  }
}
