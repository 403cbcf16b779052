package dev.lockstep.apps.contract;

import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.contract.wasm.Storage;
import dev.lockstep.apps.contract.wasm.Trap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of the store that one contract sees, during one call.
 *
 * <p>A contract's keys may be longer than the store's. Such a key is split into a head and a rest.
 * The head and a zero byte form a link, which sorts where all keys with that head belong, and holds
 * their number. Their rests are the keys of a space of their own, and may be split again.
 */
@NullMarked
final class ContractStorage implements Storage {
  /** What an entry counts beside its key and value. */
  private static final int ENTRY_BYTES = 160;

  /** The longest key that is not split, and the longest of versions 1 and 2. */
  private static final int HEAD_BYTES = 8 << 10;

  private final SortedStore store;
  private final byte[] prefix;
  private final boolean writable;
  private final Runnable onDeletion;
  private long growth;

  ContractStorage(SortedStore store, String address, boolean writable) {
    this(store, address, writable, () -> {});
  }

  ContractStorage(SortedStore store, String address, boolean writable, Runnable onDeletion) {
    this.store = store;
    this.writable = writable;
    this.onDeletion = onDeletion;
    prefix = Keys.storage(address);
  }

  /** By how many bytes the call has grown the contract's storage. */
  long growth() {
    return growth;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return get(prefix, key);
  }

  private byte @Nullable [] get(byte[] space, byte[] key) {
    return key.length <= HEAD_BYTES
        ? store.get(Keys.join(space, key))
        : get(Keys.rests(link(space, key)), rest(key));
  }

  private static byte[] head(byte[] key) {
    return Arrays.copyOf(key, HEAD_BYTES);
  }

  private static byte[] rest(byte[] key) {
    return Arrays.copyOfRange(key, HEAD_BYTES, key.length);
  }

  private static byte[] link(byte[] space, byte[] key) {
    return Keys.join(space, Arrays.copyOf(head(key), HEAD_BYTES + 1));
  }

  @Override
  public void set(byte[] key, byte @Nullable [] value) {
    if (!writable) {
      throw new Trap("it wrote in a query");
    }
    set(prefix, key, value);
  }

  /** Returns by how much the number of keys has changed. */
  private int set(byte[] space, byte[] key, byte @Nullable [] value) {
    if (key.length <= HEAD_BYTES) {
      return write(Keys.join(space, key), key.length, value);
    }
    byte[] link = link(space, key);
    int added = set(Keys.rests(link), rest(key), value);
    if (added != 0) {
      byte[] stored = store.get(link);
      long count = added + (stored == null ? 0 : ByteBuffer.wrap(stored).getLong());
      write(
          link,
          HEAD_BYTES,
          count == 0 ? null : ByteBuffer.allocate(Long.BYTES).putLong(count).array());
    }
    return added;
  }

  private int write(byte[] whole, int keyBytes, byte @Nullable [] value) {
    byte[] old = store.get(whole);
    growth += cost(keyBytes, value) - cost(keyBytes, old);
    if (value == null) {
      if (store.delete(whole)) {
        onDeletion.run();
      }
    } else {
      store.put(whole, value);
    }
    return (value == null ? 0 : 1) - (old == null ? 0 : 1);
  }

  private static long cost(int keyBytes, byte @Nullable [] value) {
    return value == null ? 0 : ENTRY_BYTES + keyBytes + value.length;
  }

  @Override
  public Map.@Nullable Entry<byte[], byte[]> first(
      byte @Nullable [] from, byte @Nullable [] to, boolean ascending) {
    return first(prefix, from, to, ascending);
  }

  private Map.@Nullable Entry<byte[], byte[]> first(
      byte[] space, byte @Nullable [] from, byte @Nullable [] to, boolean ascending) {
    byte[] lower =
        from == null
            ? space
            : from.length <= HEAD_BYTES ? Keys.join(space, from) : link(space, from);
    // Two bytes of its rest decide whether a bound is above its link.
    byte[] upper =
        to == null
            ? Keys.after(space)
            : Keys.join(space, Arrays.copyOf(to, Math.min(to.length, HEAD_BYTES + 2)));
    while (true) {
      Map.Entry<byte[], byte[]> found = firstStored(lower, upper, ascending);
      if (found == null) {
        return null;
      }
      byte[] whole = found.getKey();
      byte[] key = Arrays.copyOfRange(whole, space.length, whole.length);
      if (key.length <= HEAD_BYTES) {
        return Map.entry(key, found.getValue());
      }
      Map.Entry<byte[], byte[]> rest =
          first(Keys.rests(whole), restUnder(key, from), restUnder(key, to), ascending);
      // Only the link of a bound can have no key in the range.
      if (rest != null) {
        return Map.entry(Keys.join(head(key), rest.getKey()), rest.getValue());
      } else if (ascending) {
        lower = Arrays.copyOf(whole, whole.length + 1);
      } else {
        upper = whole;
      }
    }
  }

  private Map.@Nullable Entry<byte[], byte[]> firstStored(
      byte[] from, byte[] to, boolean ascending) {
    List<Map.Entry<byte[], byte[]>> found = new ArrayList<>(1);
    SortedStore.Visitor first = (key, value) -> !found.add(Map.entry(key, value));
    if (ascending) {
      store.scan(from, to, first);
    } else {
      store.scanBackward(from, to, first);
    }
    return found.isEmpty() ? null : found.get(0);
  }

  /** A bound limits the rests under a link only if it has the same head. */
  private static byte @Nullable [] restUnder(byte[] link, byte @Nullable [] bound) {
    return bound != null && bound.length > HEAD_BYTES && Arrays.equals(head(link), head(bound))
        ? rest(bound)
        : null;
  }
}
