package dev.lockstep.apps.contract;

import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.contract.wasm.Storage;
import dev.lockstep.apps.contract.wasm.Trap;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The part of the store that one contract sees, during one call. */
@NullMarked
final class ContractStorage implements Storage {
  /** What an entry counts beside its key and value. */
  private static final int ENTRY_BYTES = 160;

  private final SortedStore store;
  private final byte[] prefix;
  private final byte[] end;
  private final boolean writable;
  private final EmptyRanges ranges;
  private long growth;

  ContractStorage(SortedStore store, String address, boolean writable) {
    this(store, address, writable, new EmptyRanges(store));
  }

  ContractStorage(SortedStore store, String address, boolean writable, EmptyRanges ranges) {
    this.store = store;
    this.writable = writable;
    this.ranges = ranges;
    prefix = Keys.storage(address);
    end = Keys.afterStorage(address);
  }

  /** By how many bytes the call has grown the contract's storage. */
  long growth() {
    return growth;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return store.get(Keys.join(prefix, key));
  }

  @Override
  public void set(byte[] key, byte @Nullable [] value) {
    if (!writable) {
      throw new Trap("it wrote in a query");
    }
    byte[] whole = Keys.join(prefix, key);
    growth += cost(key, value) - cost(key, store.get(whole));
    if (value == null) {
      if (store.delete(whole)) {
        ranges.deleted(whole);
      }
    } else {
      store.put(whole, value);
      ranges.written(whole);
    }
  }

  private static long cost(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : ENTRY_BYTES + key.length + value.length;
  }

  @Override
  public Map.@Nullable Entry<byte[], byte[]> first(
      byte @Nullable [] from, byte @Nullable [] to, boolean ascending) {
    byte[] lower = from == null ? prefix : Keys.join(prefix, from);
    byte[] upper = to == null ? end : Keys.join(prefix, to);
    Map.Entry<byte[], byte[]> found =
        ascending ? ranges.first(lower, upper) : ranges.last(lower, upper);
    return found == null
        ? null
        : Map.entry(
            Arrays.copyOfRange(found.getKey(), prefix.length, found.getKey().length),
            found.getValue());
  }
}
