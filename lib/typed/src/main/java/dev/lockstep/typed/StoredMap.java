package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A sorted map in the replicated state. See {@link TypedService#map}.
 *
 * @param <K> a String, Integer, Long, Boolean, enum, Instant, LocalDate, LocalTime, LocalDateTime,
 *     Year, YearMonth, Currency, UUID, ClientIdentity or class with {@link AsString}, or a record
 *     of those, which sorts by its components in turn. Enums sort by name, and UUIDs and identities
 *     as two signed numbers
 * @param <V> usually a record
 */
@SuppressWarnings("unchecked") // the codecs were made for K and V
@NullMarked
public final class StoredMap<K, V> {

  private final Scope scope;
  private final String name;
  private final byte[] prefix;
  private final KeyCodec keys;
  private final Codec values;
  private final byte[] sizeKey;
  private final StoredSlice<K, V> all;

  StoredMap(Scope scope, String name, Class<K> key, Codec values) {
    this.scope = scope;
    this.name = name;
    this.values = values;
    prefix = StoreLayout.ENTRY.prefix(name);
    sizeKey = StoreLayout.SIZE.prefix(name);
    all = new StoredSlice<>(this, prefix);
    keys = KeyCodec.of(key, "the key of the map '" + name + "'");
    scope.declare(
        name,
        (version, lines) -> {
          lines.add(name + " key: " + keys.shape());
          keys.describeEnums(name, version, lines);
          values.describe(name, version, lines);
        });
  }

  /** A copy of the key's value. */
  public Optional<V> get(K key) {
    byte[] stored = scope.store.get(keys.encode(prefix, key));
    return stored == null ? Optional.empty() : Optional.of(value(stored));
  }

  private V value(byte[] stored) {
    try {
      return (V) CanonicalJson.read(stored, 0, values, Codec.CLIENT);
    } catch (Mismatch e) {
      throw new IllegalStateException(
          "in the map '" + name + "', " + e.sentence("a stored value"), e);
    } catch (RefusedException e) {
      // As a refusal it would blame the caller, or end a timer without a word.
      throw new IllegalStateException(
          "in the map '" + name + "', a constructor refuses a stored value: " + e.getMessage(), e);
    }
  }

  /** The entry as this code reads it: its key, and then its value in that version. */
  byte[] reread(byte[] key, byte[] stored, int version) {
    byte[] keyAgain = keys.encode(prefix, keys.decode(key, prefix.length));
    byte[] valueAgain = CanonicalJson.write("", values, value(stored), version);
    return ByteBuffer.allocate(keyAgain.length + valueAgain.length)
        .put(keyAgain)
        .put(valueAgain)
        .array();
  }

  String nameOf(byte[] key) {
    try {
      Object decoded = keys.decode(key, prefix.length);
      return "the entry "
          + new String(CanonicalJson.write("", keys.json(), decoded, Codec.CLIENT), UTF_8);
    } catch (RuntimeException unreadable) {
      return "a key";
    }
  }

  /** Whether the key has a value. */
  public boolean containsKey(K key) {
    return scope.store.length(keys.encode(prefix, key)) >= 0;
  }

  /** Sets the key's value. */
  public void put(K key, V value) {
    SortedStore store = scope.writing(name);
    byte[] stored = keys.encode(prefix, key, scope.version());
    boolean isNew = store.length(stored) < 0;
    store.put(stored, CanonicalJson.write("", values, value, scope.version()));
    if (isNew) {
      resize(1);
    }
  }

  /** Removes the key, and returns whether it had a value. */
  public boolean remove(K key) {
    boolean had = scope.writing(name).delete(keys.encode(prefix, key));
    if (had) {
      resize(-1);
    }
    return had;
  }

  private void resize(int change) {
    scope.store.put(sizeKey, StoreLayout.bytes(size() + change));
  }

  /** The number of entries, without reading them. */
  public long size() {
    byte[] stored = scope.store.get(sizeKey);
    return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
  }

  /** A copy of the first entries, in the order of their keys. */
  public Map<K, V> first(int limit) {
    return all.first(limit);
  }

  /** The same for the entries after a key, which need not exist: the next page. */
  public Map<K, V> after(K key, int limit) {
    return all.after(key, limit);
  }

  /** A copy of the last entries, with the highest key first. */
  public Map<K, V> last(int limit) {
    return all.last(limit);
  }

  /** The same for the entries before a key, which need not exist: the next page. */
  public Map<K, V> before(K key, int limit) {
    return all.before(key, limit);
  }

  /**
   * The entries whose keys start with these components. With the key {@code record Key(String
   * owner, UUID id)}, {@code withPrefix(owner).first(100)} is the first page of one owner's
   * entries.
   *
   * @throws IllegalArgumentException unless they have the types of the key's first components
   */
  public StoredSlice<K, V> withPrefix(Object... leading) {
    return new StoredSlice<>(this, keys.encodeLeading(prefix, leading));
  }

  /**
   * A copy of the first entries from one key up to, but without, another. For all entries with some
   * first components, use {@link #withPrefix}.
   *
   * @throws IllegalArgumentException if {@code from} is above {@code to} only because UUIDs are
   *     signed, or enums sort by name. Other reversed bounds give no entries
   */
  public Map<K, V> range(K from, K to, int limit) {
    byte[] low = encode(from);
    byte[] high = encode(to);
    if (Arrays.compareUnsigned(low, high) > 0 && keys.hasOddOrder(from, to) && checksBounds()) {
      throw new IllegalArgumentException(
          "in the map '"
              + name
              + "', a range starts above its end, because UUIDs sort as signed numbers and enums by"
              + " name; use withPrefix instead of such bounds");
    }
    return scan(low, high, false, limit);
  }

  private boolean checksBounds() {
    return ExecutionRule.CHECKED_RANGES.holdsUnder(scope.rulesVersion());
  }

  byte[] encode(K key) {
    return keys.encode(prefix, key);
  }

  Map<K, V> scan(byte[] from, byte[] to, boolean isBackward, int limit) {
    Map<K, V> found = new LinkedHashMap<>();
    SortedStore.Visitor collector =
        (key, stored) -> {
          found.put((K) keys.decode(key, prefix.length), value(stored));
          return found.size() < limit;
        };
    if (limit > 0 && isBackward) {
      scope.store.scanBackward(from, to, collector);
    } else if (limit > 0) {
      scope.store.scan(from, to, collector);
    }
    return Collections.unmodifiableMap(found);
  }
}
