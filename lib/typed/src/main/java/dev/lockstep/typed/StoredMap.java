package dev.lockstep.typed;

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
 * @param <K> a String, Integer, Long, Instant, LocalDate, UUID or ClientIdentity, or a record of
 *     those, which sorts by its components in turn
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

  StoredMap(Scope scope, String name, Class<K> key, Codec values) {
    this.scope = scope;
    this.name = name;
    this.values = values;
    prefix = StoreLayout.ENTRY.prefix(name);
    keys = KeyCodec.of(key, "the key of the map '" + name + "'");
    scope.declare(
        name,
        (version, lines) -> {
          lines.add(name + " key: " + keys.shape());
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

  /** Whether the key has a value. */
  public boolean containsKey(K key) {
    return scope.store.length(keys.encode(prefix, key)) >= 0;
  }

  /** Sets the key's value. */
  public void put(K key, V value) {
    SortedStore store = scope.writing(name);
    byte[] stored = keys.encode(prefix, key);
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
    scope.store.put(StoreLayout.SIZE.prefix(name), StoreLayout.bytes(size() + change));
  }

  /** The number of entries, without reading them. */
  public long size() {
    byte[] stored = scope.store.get(StoreLayout.SIZE.prefix(name));
    return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
  }

  /** A copy of the first entries, in the order of their keys. */
  public Map<K, V> first(int limit) {
    return scan(prefix, StoreLayout.ENTRY.end(name), limit);
  }

  /** The same for the entries after a key, which need not exist: the next page. */
  public Map<K, V> after(K key, int limit) {
    byte[] last = keys.encode(prefix, key);
    return scan(Arrays.copyOf(last, last.length + 1), StoreLayout.ENTRY.end(name), limit);
  }

  /** The same from one key up to, but without, another. */
  public Map<K, V> range(K from, K to, int limit) {
    return scan(keys.encode(prefix, from), keys.encode(prefix, to), limit);
  }

  private Map<K, V> scan(byte[] from, byte[] to, int limit) {
    Map<K, V> found = new LinkedHashMap<>();
    if (limit > 0) {
      scope.store.scan(
          from,
          to,
          (key, stored) -> {
            found.put((K) keys.decode(key, prefix.length), value(stored));
            return found.size() < limit;
          });
    }
    return Collections.unmodifiableMap(found);
  }
}
