package dev.lockstep.api;

import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The store as an unordered query sees it. A write there would reach one replica only. */
@NullMarked
record ReadOnlyStore(SortedStore store) implements SortedStore {
  private static IllegalStateException refusal() {
    return new IllegalStateException("only an ordered command may change the store");
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return store.get(key);
  }

  @Override
  public int length(byte[] key) {
    return store.length(key);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    throw refusal();
  }

  @Override
  public boolean delete(byte[] key) {
    throw refusal();
  }

  @Override
  public void scan(byte @Nullable [] from, byte @Nullable [] to, Visitor visitor) {
    store.scan(from, to, visitor);
  }

  @Override
  public void scanBackward(byte @Nullable [] from, byte @Nullable [] to, Visitor visitor) {
    store.scanBackward(from, to, visitor);
  }

  @Override
  public long size() {
    return store.size();
  }

  @Override
  public long bytes() {
    return store.bytes();
  }

  @Override
  public <T extends @Nullable Object> T atomically(Supplier<T> action) {
    return action.get();
  }

  @Override
  public void prefetch(Collection<byte[]> keys) {
    store.prefetch(keys);
  }
}
